import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.vafer.jdeb.Console;
import org.vafer.jdeb.DataConsumer;
import org.vafer.jdeb.DataProducer;
import org.vafer.jdeb.DebMaker;
import org.vafer.jdeb.PackagingException;
import org.vafer.jdeb.shaded.commons.compress.archivers.tar.TarArchiveEntry;
import org.vafer.jdeb.utils.MapVariableResolver;

/** Writes a Debian package, with the control files in {@code src/main/deb}. */
final class Deb {
    private Deb() {}

    static Path write(Release release, String name, List<Entry> entries) throws IOException, PackagingException {
        Path deb = release.output("surestate-" + name + "_" + release.version() + "_all.deb");
        DebMaker maker = new DebMaker(
                new Warnings(),
                producers(entries),
                producers(entries.stream()
                        .filter(entry -> entry.kind() == Entry.Kind.CONFIG)
                        .toList()));
        maker.setDeb(deb.toFile());
        maker.setControl(release.debianControl(name).toFile());
        maker.setResolver(new MapVariableResolver(Map.of("version", release.version())));
        maker.setOpenReplaceToken("[[");
        maker.setCloseReplaceToken("]]");
        maker.setEncoding("UTF-8");
        maker.setCompression("gzip");
        maker.setOutputTimestampMs(release.time().toEpochMilli());
        maker.validate();
        maker.makeDeb();
        return deb;
    }

    private static List<DataProducer> producers(List<Entry> entries) {
        return entries.stream()
                .<DataProducer>map(entry -> consumer -> add(entry, consumer))
                .toList();
    }

    private static void add(Entry entry, DataConsumer consumer) throws IOException {
        boolean isLink = entry.kind() == Entry.Kind.LINK;
        TarArchiveEntry header = new TarArchiveEntry(
                entry.path(), isLink ? TarArchiveEntry.LF_SYMLINK : TarArchiveEntry.LF_NORMAL, true);
        header.setNames("root", "root");
        header.setMode(entry.kind().mode);
        if (isLink) {
            header.setLinkName(entry.source().toString());
            consumer.onEachLink(header);
        } else {
            header.setSize(Files.size(entry.source()));
            try (InputStream content = Files.newInputStream(entry.source())) {
                consumer.onEachFile(content, header);
            }
        }
    }

    private static final class Warnings implements Console {
        @Override
        public void debug(String message) {}

        @Override
        public void info(String message) {}

        @Override
        public void warn(String message) {
            System.err.println(message);
        }
    }
}
