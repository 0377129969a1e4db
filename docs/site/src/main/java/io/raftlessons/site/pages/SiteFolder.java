package io.raftlessons.site.pages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.runtime.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Collects the files of the site, and writes them as a folder or as a zip file. */
final class SiteFolder {
  /** The content of each file, by its address. */
  private final SortedMap<String, byte[]> files = new TreeMap<>();

  void add(String address, String text) {
    add(address, text.getBytes(UTF_8));
  }

  void add(String address, byte[] content) {
    if (files.put(address, content) != null) {
      throw new IllegalStateException("two files of the site have the address " + address);
    }
  }

  /** Adds HTML at the end of the body of a page that has been added. */
  void append(String address, String html) {
    String page = new String(Objects.requireNonNull(files.get(address), address), UTF_8);
    files.put(
        address,
        new StringBuilder(page)
            .insert(page.lastIndexOf("</body>"), html)
            .toString()
            .getBytes(UTF_8));
  }

  /** Returns the HTML of each page that has been added, by its address. */
  Map<String, String> pages() {
    Map<String, String> pages = new TreeMap<>();
    files.forEach(
        (address, content) -> {
          if (address.endsWith(".html")) {
            pages.put(address, new String(content, UTF_8));
          }
        });
    return pages;
  }

  /** Replaces a directory, so that no file of an earlier build is published. */
  void write(Path directory) throws IOException {
    FileTrees.delete(directory);
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      Path path = directory.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.write(path, file.getValue());
    }
  }

  /** Writes a zip file that unpacks into one folder with the given name. */
  void zip(Path zip, String folder) throws IOException {
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip))) {
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        out.putNextEntry(new ZipEntry(folder + "/" + file.getKey()));
        out.write(file.getValue());
      }
    }
  }
}
