package io.surestate.cli.queue;

import io.surestate.api.Names;
import io.surestate.api.v1.IdlePolicy;
import io.surestate.command.CliException;
import io.surestate.command.input.Durations;
import io.surestate.manifest.Quantity;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An idle policy as options and tables write it: {@code warn=30m,cancel=2h}. */
final class IdlePolicyText {
    private static final String OPTION = "--idle-policy";
    private static final Pattern FORM = Pattern.compile("warn=([^,]+)(?:,cancel=([^,]+))?");

    private IdlePolicyText() {}

    static IdlePolicy parse(String text) {
        if (text.equalsIgnoreCase("inherit")) {
            return IdlePolicy.getDefaultInstance();
        }
        Matcher parts = FORM.matcher(text);
        if (!parts.matches() || Durations.of(OPTION, parts.group(1)).isZero()) {
            throw CliException.usage(Names.message(OPTION, text, "such as warn=30m or warn=30m,cancel=2h, or inherit"));
        }
        return IdlePolicy.newBuilder()
                .setWarnAfterMillis(Durations.of(OPTION, parts.group(1)).toMillis())
                .setCancelAfterMillis(
                        parts.group(2) == null
                                ? 0
                                : Durations.of(OPTION, parts.group(2)).toMillis())
                .build();
    }

    static String format(IdlePolicy policy) {
        return "warn=" + Quantity.formatDuration(policy.getWarnAfterMillis())
                + (policy.getCancelAfterMillis() == 0
                        ? ""
                        : ",cancel=" + Quantity.formatDuration(policy.getCancelAfterMillis()));
    }
}
