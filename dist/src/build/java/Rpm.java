import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.eclipse.packager.rpm.FileFlags;
import org.eclipse.packager.rpm.RpmTag;
import org.eclipse.packager.rpm.RpmVersion;
import org.eclipse.packager.rpm.build.BuilderContext;
import org.eclipse.packager.rpm.build.BuilderOptions;
import org.eclipse.packager.rpm.build.DigestAlgorithm;
import org.eclipse.packager.rpm.build.FileInformation;
import org.eclipse.packager.rpm.build.FileInformationProvider;
import org.eclipse.packager.rpm.build.RpmBuilder;
import org.eclipse.packager.rpm.deps.RpmDependencyFlags;

/** Writes an RPM, with the dependencies and scriptlets in {@code src/main/rpm} and the Debian package's description. */
final class Rpm {
    private Rpm() {}

    static Path write(Release release, String name, List<Entry> entries) throws IOException {
        String stem = "surestate-" + name + "-" + release.version() + "-1";
        Path rpm = release.output(stem + ".noarch.rpm");
        Files.deleteIfExists(rpm);
        BuilderOptions options = new BuilderOptions();
        options.setFileDigestAlgorithm(DigestAlgorithm.SHA256);
        // The level of gzip. Nearly all of it are jars, which are compressed.
        options.setPayloadFlags("0");
        try (RpmBuilder builder =
                new RpmBuilder("surestate-" + name, new RpmVersion(release.version(), "1"), "noarch", rpm, options)) {
            describe(builder.getInformation(), release.debianControl(name).resolve("control"));
            // Without it, some tools take the package for one of sources.
            builder.getInformation().setSourcePackage(stem + ".src.rpm");
            builder.setHeaderCustomizer(header ->
                    header.putInt(RpmTag.BUILDTIME, (int) release.time().getEpochSecond()));
            Path directory = release.module().resolve("src/main/rpm/" + name);
            addDependencies(builder, directory.resolve("dependencies"));
            addScriptlets(builder, directory);
            addFiles(builder.newContext(), release, entries);
            builder.build();
        }
        return rpm;
    }

    private static void describe(RpmBuilder.PackageInformation information, Path control) throws IOException {
        List<String> lines =
                Files.readString(control).split("\nDescription: ")[1].lines().toList();
        information.setSummary(lines.get(0));
        information.setDescription(lines.stream()
                .skip(1)
                .map(line -> line.equals(" .") ? "" : line.strip())
                .collect(Collectors.joining("\n")));
        information.setLicense("Apache-2.0");
        information.setBuildHost("localhost");
    }

    private static void addDependencies(RpmBuilder builder, Path file) throws IOException {
        for (String line : Files.readAllLines(file)) {
            String[] field = line.split(": ", 2);
            switch (field[0]) {
                case "Requires" -> {
                    if (field[1].startsWith("surestate-")) {
                        builder.addRequirement(field[1], builder.getVersion().toString(), RpmDependencyFlags.EQUAL);
                    } else {
                        builder.addRequirement(field[1], "");
                    }
                }
                case "Recommends" -> builder.addRecommends(field[1], "");
                default -> throw new IllegalArgumentException(file + ": " + line);
            }
        }
    }

    private static void addScriptlets(RpmBuilder builder, Path directory) throws IOException {
        Map<String, Consumer<String>> setters = Map.of(
                "post", builder::setPostInstallationScript,
                "preun", builder::setPreRemoveScript,
                "postun", builder::setPostRemoveScript,
                "posttrans", builder::setPostTransactionScript);
        for (String name : new TreeSet<>(setters.keySet())) {
            if (Files.exists(directory.resolve(name))) {
                setters.get(name).accept(Files.readString(directory.resolve(name)));
            }
        }
    }

    private static void addFiles(BuilderContext files, Release release, List<Entry> entries) throws IOException {
        Set<String> directories = new TreeSet<>();
        for (Entry entry : entries) {
            // The other directories belong to the system.
            for (Path up = Path.of(entry.path()).getParent();
                    up.toString().contains("surestate");
                    up = up.getParent()) {
                directories.add(up.toString());
            }
        }
        for (String directory : directories) {
            files.addDirectory(directory, attributes(release, 0755, EnumSet.noneOf(FileFlags.class)));
        }
        for (Entry entry : entries) {
            FileInformationProvider<Object> attributes = attributes(release, entry.kind().mode, flags(entry));
            if (entry.kind() == Entry.Kind.LINK) {
                files.addSymbolicLink(entry.path(), entry.source().toString(), attributes);
            } else {
                files.addFile(entry.path(), entry.source(), attributes);
            }
        }
    }

    private static Set<FileFlags> flags(Entry entry) {
        if (entry.kind() == Entry.Kind.CONFIG) {
            return EnumSet.of(FileFlags.CONFIGURATION, FileFlags.NOREPLACE);
        }
        return entry.path().startsWith("/usr/share/man/") ? EnumSet.of(FileFlags.DOC) : EnumSet.noneOf(FileFlags.class);
    }

    private static FileInformationProvider<Object> attributes(Release release, int mode, Set<FileFlags> flags) {
        return (path, source, type) -> {
            FileInformation information = new FileInformation();
            information.setMode((short) mode);
            information.setFileFlags(flags);
            information.setTimestamp(release.time());
            return information;
        };
    }
}
