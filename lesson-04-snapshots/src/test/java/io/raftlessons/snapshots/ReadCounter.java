package io.raftlessons.snapshots;

import io.raftlessons.runtime.Disk;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the bytes that are read from the files of a disk. */
final class ReadCounter {
  final AtomicLong bytes = new AtomicLong();

  Disk around(Disk disk) {
    return counting(Disk.class, disk);
  }

  private <T> T counting(Class<T> type, T target) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          Object result;
          try {
            result = method.invoke(target, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
          if (method.getName().equals("read") && result instanceof Integer count) {
            bytes.addAndGet(Math.max(0, count));
          }
          return result instanceof Disk.File file ? counting(Disk.File.class, file) : result;
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
