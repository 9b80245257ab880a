package io.surestate.manifest.hardware;

import java.util.Optional;

/**
 * Recognizes a state of a GPU in one field of {@code nvidia-smi -q -x}.
 *
 * @param values is a pattern for the values that show the state
 * @param reason describes the state, with the field's value in place of the word VALUE
 */
record NvidiaField(String path, String values, String reason) {
    static final String ANY_BUT_NONE = "(?!None$|Requested functionality).+";

    Optional<String> of(XmlElement gpu) {
        return Optional.of(NvidiaHealth.value(gpu, path.split("/", -1)))
                .filter(value -> !value.isEmpty() && value.matches(values))
                .map(value -> reason.replace("VALUE", value));
    }
}
