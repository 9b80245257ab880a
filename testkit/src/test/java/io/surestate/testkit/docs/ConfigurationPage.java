package io.surestate.testkit.docs;

import io.surestate.agent.AgentConfig;
import io.surestate.manifest.config.ConfigKeys;
import io.surestate.server.config.ServerConfig;
import io.surestate.testkit.example.Repository;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The configuration reference, from the configuration records and their Javadoc. */
final class ConfigurationPage {
    private ConfigurationPage() {}

    static String generate() throws IOException {
        Page page = new Page("Configuration reference", "the Javadoc of the configuration records");
        page.block("""
        Files are YAML and are read at start. Unknown keys are errors. `--print-config` shows the values in effect.
        `a.b` is the key `b` in the section `a`; `a[].b` is a key of each item of the list `a`.
        Durations look like `500ms` or `1h30m`, sizes like `4Mi`. [Set up a cluster](../start/configure.md) has examples.
        """);
        section(page, "surestated.yaml", "server", ServerConfig.class);
        section(page, "surestate-agent.yaml", "node-agent", AgentConfig.class);
        return page.text();
    }

    private static void section(Page page, String file, String module, Class<? extends Record> type)
            throws IOException {
        page.block("## " + file);
        page.table("Key", "Type", "Description");
        Map<String, String> types = ConfigKeys.of(type);
        descriptions(module, type)
                .forEach((key, text) ->
                        page.row(Page.code(key), types.getOrDefault(key, "list"), Page.described(key, text)));
    }

    /** By key, in declaration order and without aliases. */
    static Map<String, String> descriptions(String module, Class<?> type) throws IOException {
        Map<String, String> keys = new LinkedHashMap<>();
        String javadoc = javadoc(module, type);
        for (RecordComponent component : type.getRecordComponents()) {
            String name = component.getName();
            boolean section = component.getType().isRecord();
            if (!section) {
                Matcher param = Pattern.compile("@param " + name + " (.*?)(?= @param |$)")
                        .matcher(javadoc);
                keys.put(name, param.find() ? param.group(1) : "");
            }
            Type element = component.getGenericType() instanceof ParameterizedType list
                    ? list.getActualTypeArguments()[0]
                    : component.getType();
            if (element instanceof Class<?> nested && nested.isRecord()) {
                descriptions(module, nested)
                        .forEach((key, text) -> keys.put(name + (section ? "." : "[].") + key, text));
            }
        }
        return keys;
    }

    private static String javadoc(String module, Class<?> type) throws IOException {
        String file = type.getNestHost().getName().replace('.', '/') + ".java";
        String source =
                Files.readString(Repository.file((type == TlsFiles.class ? "tls" : module) + "/src/main/java/" + file));
        int end = source.lastIndexOf("*/", source.indexOf("record " + type.getSimpleName() + "("));
        return source.substring(source.lastIndexOf("/**", end), end)
                .replaceAll("\\n\\s*\\*?\\s*", " ")
                .replaceAll("\\{@code (.*?)}", "`$1`")
                .strip();
    }
}
