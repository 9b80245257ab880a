package io.surestate.testkit.compat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the classes of a package, in a jar or a directory. */
final class PackageClasses {
    private static final String ENDING = ".class";

    private PackageClasses() {}

    /** All that lie in the package of {@code member} and come from the same place, nested ones included, ordered by name. */
    static List<Class<?>> beside(Class<?> member) {
        String directory = member.getPackageName().replace('.', '/');
        try {
            Path root = Path.of(
                    member.getProtectionDomain().getCodeSource().getLocation().toURI());
            if (Files.isDirectory(root)) {
                return classes(root.resolve(directory), member);
            }
            try (FileSystem jar = FileSystems.newFileSystem(root)) {
                return classes(jar.getPath(directory), member);
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        } catch (URISyntaxException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static List<Class<?>> classes(Path directory, Class<?> member) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.endsWith(ENDING) && !name.equals("package-info.class"))
                    .sorted()
                    .<Class<?>>map(name -> load(
                            member.getPackageName() + "." + name.substring(0, name.length() - ENDING.length()), member))
                    .toList();
        }
    }

    private static Class<?> load(String name, Class<?> member) {
        try {
            return Class.forName(name, false, member.getClassLoader());
        } catch (ClassNotFoundException gone) {
            throw new IllegalStateException(gone);
        }
    }
}
