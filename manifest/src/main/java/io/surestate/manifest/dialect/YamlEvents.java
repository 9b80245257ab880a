package io.surestate.manifest.dialect;

import com.fasterxml.jackson.core.io.IOContext;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactoryBuilder;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import io.surestate.api.Names;
import io.surestate.api.limits.FileLimits;
import java.io.Reader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.Parser;

/**
 * Replaces the aliases and merge keys among a YAML parser's events by what they refer to, and refuses tags that it would drop. Jackson
 * does neither. All aliases of a file together may stand for as much as a job file holds. Not thread-safe.
 */
final class YamlEvents {
    private static final Set<String> SCALAR_TAGS = Stream.of(Tag.STR, Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.NULL, Tag.MERGE)
            .map(Tag::getValue)
            .collect(Collectors.toUnmodifiableSet());

    private final String source;
    private final boolean expands;
    private final Parser parser;
    private final Map<String, Value> anchors = new HashMap<>();
    private final Queue<Event> pending = new ArrayDeque<>();
    private long expandedSize;

    /**
     * Is a scalar, a list, or a mapping whose children are keys and values in turn.
     *
     * @param size counts its values and their characters
     */
    private record Value(Event start, List<Value> children, Optional<Event> end, long size, int depth) {
        String text() {
            return start instanceof ScalarEvent scalar ? scalar.getValue() : "";
        }

        boolean isMergeKey() {
            return start instanceof ScalarEvent scalar && scalar.isPlain() && text().equals("<<");
        }
    }

    private YamlEvents(String source, boolean expands, Parser parser) {
        this.source = source;
        this.expands = expands;
        this.parser = parser;
    }

    /** Returns a factory for the parser of this text. */
    static YAMLFactory factory(String source, String text, YAMLFactoryBuilder settings) {
        // The expansion holds a whole document in memory, which a large hardware file without anchors is spared.
        boolean expands = text.contains("&") || text.contains("<<");
        return new YAMLFactory(settings) {
            private static final long serialVersionUID = 1L;

            @Override
            protected YAMLParser _createParser(Reader reader, IOContext context) {
                return new YAMLParser(
                        context, _parserFeatures, _yamlParserFeatures, _loaderOptions, _objectCodec, reader) {
                    private final YamlEvents events = new YamlEvents(source, expands, _yamlParser);

                    @Override
                    protected Event getEvent() {
                        return events.next();
                    }
                };
            }
        };
    }

    private Event next() {
        if (pending.isEmpty()) {
            Event next = parser.peekEvent();
            if (!(next instanceof NodeEvent) || (!expands && !(next instanceof AliasEvent))) {
                return checked(parser.getEvent());
            }
            anchors.clear();
            enqueue(read(0));
        }
        return pending.remove();
    }

    private Event checked(Event event) {
        String tag = null;
        if (event instanceof ScalarEvent scalar) {
            tag = scalar.getTag() != null && SCALAR_TAGS.contains(scalar.getTag()) ? null : scalar.getTag();
        } else if (event instanceof CollectionStartEvent start) {
            Tag own = start.is(Event.ID.MappingStart) ? Tag.MAP : Tag.SEQ;
            tag = own.getValue().equals(start.getTag()) ? null : start.getTag();
        }
        if (tag != null) {
            throw at(
                    event,
                    Names.message("tag", tag.replace(Tag.PREFIX, "!!"), "none; quote a text that begins with !"));
        }
        return event;
    }

    private void enqueue(Value value) {
        pending.add(value.start());
        value.children().forEach(this::enqueue);
        value.end().ifPresent(pending::add);
    }

    private Value read(int level) {
        NodeEvent start = (NodeEvent) checked(parser.getEvent());
        if (start instanceof AliasEvent) {
            return resolve(start, level);
        }
        requireDepth(start, level);
        Value value = start instanceof ScalarEvent scalar
                ? new Value(
                        start,
                        List.of(),
                        Optional.empty(),
                        1L + scalar.getValue().length(),
                        0)
                : readCollection(start, level);
        if (start.getAnchor() != null) {
            anchors.put(start.getAnchor(), value);
        }
        return value;
    }

    private Value readCollection(Event start, int level) {
        List<Value> children = new ArrayList<>();
        while (parser.peekEvent() instanceof NodeEvent) {
            children.add(read(level + 1));
        }
        return new Value(
                start,
                start.is(Event.ID.MappingStart) ? merged(children) : children,
                Optional.of(parser.getEvent()),
                1 + children.stream().mapToLong(Value::size).sum(),
                1 + children.stream().mapToInt(Value::depth).max().orElse(0));
    }

    private Value resolve(NodeEvent alias, int level) {
        Value value = anchors.get(alias.getAnchor());
        if (value == null) {
            throw at(
                    alias, Names.message("alias", alias.getAnchor(), "an anchor on an earlier value of this document"));
        }
        requireDepth(alias, level + value.depth());
        expandedSize += value.size();
        if (expandedSize > FileLimits.MANIFEST_BYTES_MAX) {
            throw at(
                    alias,
                    "aliases: too large (expected: at most " + FileLimits.MANIFEST_BYTES_MAX
                            + " characters when written out)");
        }
        return value;
    }

    /** A mapping's own keys override merged ones, and an earlier merged mapping overrides a later one. */
    private List<Value> merged(List<Value> pairs) {
        List<Value> result = new ArrayList<>();
        List<Value> inherited = new ArrayList<>();
        for (int i = 0; i < pairs.size(); i += 2) {
            Value value = pairs.get(i + 1);
            if (pairs.get(i).isMergeKey()) {
                if (!inherited.isEmpty()) {
                    throw at(pairs.get(i).start(), "<<: given twice (expected: one list, as in <<: [*a, *b])");
                }
                inherited.addAll(value.start().is(Event.ID.SequenceStart) ? value.children() : List.of(value));
            } else {
                result.addAll(pairs.subList(i, i + 2));
            }
        }
        Set<String> keys = new HashSet<>(keys(result));
        for (Value mapping : inherited) {
            if (!mapping.start().is(Event.ID.MappingStart)) {
                throw at(mapping.start(), "<<: no mapping (expected: keys and values, or a list of such)");
            }
            List<Value> more = mapping.children();
            for (int i = 0; i < more.size(); i += 2) {
                if (!keys.contains(more.get(i).text())) {
                    result.addAll(more.subList(i, i + 2));
                }
            }
            keys.addAll(keys(more));
        }
        return result;
    }

    private static List<String> keys(List<Value> pairs) {
        return IntStream.range(0, pairs.size() / 2)
                .mapToObj(pair -> pairs.get(2 * pair).text())
                .toList();
    }

    private void requireDepth(Event event, int depth) {
        if (depth > FileLimits.MANIFEST_DEPTH_MAX) {
            throw at(event, "nesting: too deep (expected: at most " + FileLimits.MANIFEST_DEPTH_MAX + " levels)");
        }
    }

    private ManifestException at(Event event, String problem) {
        return new ManifestException(source + ":" + (event.getStartMark().getLine() + 1) + ": " + problem);
    }
}
