import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.codec.digest.DigestUtils;
import org.vafer.jdeb.PackagingException;

/**
 * Makes the release files from {@code target/surestate}: the Debian packages, the RPMs, the tar archive and their checksums.
 *
 * @param module the directory of this Maven module
 * @param time of every file, so that the build is reproducible
 */
public record Release(Path module, String version, Instant time) {
    /** The last one gets the jars that the others leave. */
    private static final List<String> PACKAGES = List.of("cli", "server", "agent", "common");

    public static void main(String[] args) throws IOException, PackagingException {
        new Release(Path.of(args[0]), args[1].replace('-', '~'), Instant.parse(args[2])).write(args[3]);
    }

    private void write(String sbomName) throws IOException, PackagingException {
        Path scratch = Files.createDirectories(output("packages"));
        FileLists lists = new FileLists(module, scratch);
        List<Path> files = new ArrayList<>();
        for (String name : PACKAGES) {
            List<Entry> entries = LinuxRocksDb.replace(lists.read(name), scratch);
            files.add(Deb.write(this, name, entries));
            files.add(Rpm.write(this, name, entries));
        }
        files.add(
                Tar.write(this, LinuxRocksDb.replace(FileLists.tree("surestate", output("surestate"), "**"), scratch)));
        // Only the profile packaging writes it, and only when Maven is online.
        if (Files.exists(output(sbomName))) {
            files.add(output(sbomName));
        }
        StringBuilder sums = new StringBuilder();
        for (Path file : files.stream().sorted().toList()) {
            sums.append(new DigestUtils("SHA-256").digestAsHex(file.toFile()) + "  " + file.getFileName() + "\n");
        }
        Files.writeString(output("SHA256SUMS"), sums);
    }

    Path output(String name) {
        return module.resolve("target").resolve(name);
    }

    Path debianControl(String name) {
        return module.resolve("src/main/deb/" + name + "/control");
    }
}
