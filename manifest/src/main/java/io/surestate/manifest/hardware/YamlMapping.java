package io.surestate.manifest.hardware;

import io.surestate.api.limits.FileLimits;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/** A YAML mapping whose accessors report a value of the wrong type with its file and line. */
record YamlMapping(HardwareSource source, int line, Map<String, Node> entries) {
    /** Parses a document that is a list of mappings. */
    static List<YamlMapping> parseList(HardwareSource source) {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(FileLimits.HARDWARE_FILE_BYTES_MAX);
        options.setNestingDepthLimit(FileLimits.HARDWARE_DEPTH_MAX);
        try {
            ParserImpl parser = new ParserImpl(new StreamReader(source.text()), options);
            return listOf(source, 1, "document", new Composer(parser, new Resolver(), options).getSingleNode());
        } catch (MarkedYAMLException syntax) {
            int line = syntax.getProblemMark() == null
                    ? 0
                    : syntax.getProblemMark().getLine() + 1;
            throw source.at(line, syntax.getProblem() + " (expected: YAML)");
        } catch (YAMLException refused) {
            throw source.problem(String.valueOf(refused.getMessage()));
        }
    }

    /** As written; empty if absent or null. */
    String text(String key) {
        Node value = entries.get(key);
        return value == null || value.getTag().equals(Tag.NULL) ? "" : textOf(source, key, value);
    }

    YamlMapping mapping(String key) {
        return mappingOf(source, line, key, entries.get(key));
    }

    List<YamlMapping> list(String key) {
        return listOf(source, line, key, entries.get(key));
    }

    private static List<YamlMapping> listOf(HardwareSource source, int line, String field, @Nullable Node node) {
        if (!(node instanceof SequenceNode list)) {
            throw wrongType(source, line, field, node, "a list");
        }
        return list.getValue().stream()
                .map(entry -> mappingOf(source, lineOf(entry), "entry", entry))
                .toList();
    }

    private static YamlMapping mappingOf(HardwareSource source, int line, String field, @Nullable Node node) {
        if (!(node instanceof MappingNode mapping)) {
            throw wrongType(source, line, field, node, "keys with values");
        }
        Map<String, Node> entries = new LinkedHashMap<>();
        for (NodeTuple pair : mapping.getValue()) {
            String key = textOf(source, "key", pair.getKeyNode());
            if (entries.put(key, pair.getValueNode()) != null) {
                throw source.at(lineOf(pair.getKeyNode()), "key", key, "each key once");
            }
        }
        return new YamlMapping(source, lineOf(mapping), entries);
    }

    private static String textOf(HardwareSource source, String field, Node node) {
        if (node instanceof ScalarNode scalar) {
            return scalar.getValue();
        }
        throw wrongType(source, lineOf(node), field, node, "a single value");
    }

    private static HardwareException wrongType(
            HardwareSource source, int line, String field, @Nullable Node node, String expected) {
        return source.at(
                line,
                field + ": " + (node == null ? "absent" : "a " + node.getNodeId()) + " (expected: " + expected + ")");
    }

    private static int lineOf(Node node) {
        return node.getStartMark().getLine() + 1;
    }
}
