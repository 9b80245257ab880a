package io.surestate.manifest.hardware;

import io.surestate.api.v1.Node;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the nodes of a slurm.conf under the names that the import of a site gives them, which have no underscore. Pure. */
public final class ImportedNodes {

    private static final Pattern NODE_LIST = Pattern.compile("(?i)\\bnode(s|name)\\s*[=:]\\s*\\S+");

    private ImportedNodes() {}

    public static List<Node> of(HardwareSource file) {
        return HardwareFormat.SLURM.read(renamed(file)).nodes();
    }

    private static HardwareSource renamed(HardwareSource file) {
        String text = NODE_LIST
                .matcher(file.text())
                .replaceAll(list -> Matcher.quoteReplacement(list.group().replace('_', '-')));
        return new HardwareSource(
                file.name(),
                text,
                file.model(),
                path -> file.includes().open(path).map(ImportedNodes::renamed));
    }
}
