package io.raftlessons.site.bridge;

import io.raftlessons.site.interpreter.Host;
import io.raftlessons.site.interpreter.Library;
import io.raftlessons.site.interpreter.Shell;
import io.raftlessons.site.interpreter.StudentClass;
import io.raftlessons.site.interpreter.StudentObject;
import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.teavm.jso.JSBody;
import org.teavm.jso.JSFunctor;
import org.teavm.jso.JSObject;
import org.teavm.jso.impl.JSWrapper;

/**
 * Connects the interpreter with the library in a browser. {@link HostWriter} generates the subclass
 * that contains the calls.
 *
 * <p>This class depends on how TeaVM represents classes. A class is a JavaScript function with
 * metadata, an object names its class in the property {@code constructor}, and an array names the
 * class of its elements in {@code type} and holds them in {@code data}. So a student's class needs
 * only new metadata, while its objects keep the methods of their shell.
 */
abstract class BrowserHost implements Host {
  /** TeaVM's flag for an enum among the modifiers of a class. */
  private static final int ENUM = 1 << 16;

  private static @Nullable Library library;

  /** Supplies the constants of an enum, as a Java array, to JavaScript. */
  @JSFunctor
  private interface Constants extends JSObject {
    JSObject get();
  }

  /** Returns the text that {@link Library} reads. */
  abstract String table();

  @Override
  public Library library() {
    if (library == null) {
      library = new Library(table());
    }
    return library;
  }

  @Override
  public Class<?> define(StudentClass type) {
    List<Object> interfaces = new ArrayList<>();
    for (Class<?> each : type.interfaces()) {
      interfaces.add(Array.newInstance(each, 0));
    }
    interfaces.add(new Shell[0]);
    int kind = type.isInterface() ? Modifier.INTERFACE : type.isEnum() ? ENUM : 0;
    Object[] result = new Object[1];
    defineClass(
        type.binaryName(),
        type.simpleName(),
        Modifier.PUBLIC | kind,
        JSWrapper.directJavaToJs(Array.newInstance(type.superclass(), 0)),
        JSWrapper.directJavaToJs(interfaces.toArray()),
        () -> JSWrapper.directJavaToJs(type.enumConstants()),
        JSWrapper.directJavaToJs(result));
    return (Class<?>) result[0];
  }

  @Override
  public Object classKey(Object object) {
    return JSWrapper.dependencyJsToJava(classOf(JSWrapper.directJavaToJs(object)));
  }

  @JSBody(params = "object", script = "return object.constructor;")
  private static native JSObject classOf(JSObject object);

  /**
   * Makes a new shell an instance of the student's class. The code that {@link HostWriter}
   * generates calls this method.
   */
  static void assignClass(Object shell, StudentObject fields) {
    setClass(JSWrapper.directJavaToJs(shell), JSWrapper.directJavaToJs(fields.type().emptyArray()));
  }

  /**
   * Creates a {@link Class}, and stores it in {@code result[0]}. The caller passes each parent as
   * an empty array of that type, because TeaVM's arrays expose the JavaScript class of their
   * elements in a property.
   */
  @JSBody(
      params = {"name", "simpleName", "modifiers", "parent", "interfaces", "constants", "result"},
      script =
          """
          var created = function() {};
          created[$rt_meta] = $rt_newClassMetadata({
            name: name,
            binaryName: "L" + name + ";",
            simpleName: simpleName,
            modifiers: modifiers,
            parent: parent.type,
            superinterfaces: interfaces.data.map(function(array) { return array.type; }),
            enumConstants: function() { return constants().data; }
          });
          result.data[0] = $rt_cls(created);
          """)
  private static native void defineClass(
      String name,
      String simpleName,
      int modifiers,
      JSObject parent,
      JSObject interfaces,
      Constants constants,
      JSObject result);

  @JSBody(
      params = {"object", "array"},
      script = "object.constructor = array.type;")
  private static native void setClass(JSObject object, JSObject array);
}
