package io.surestate.api;

import io.surestate.api.v1.HookFailure;
import io.surestate.api.v1.HookKind;

/** Names the failures of hooks. Apply stores these texts, so a change needs a feature level. */
public final class HookFailures {
    private HookFailures() {}

    /** {@code check gpus failed: exit code 1: GPU 3 is missing}. */
    public static String describe(HookFailure failure) {
        String hook = switch (failure.getHook()) {
            case HOOK_KIND_PROLOG -> "prolog";
            case HOOK_KIND_EPILOG -> "epilog";
            default -> "check " + failure.getName();
        };
        return hook + " failed: " + failure.getReason();
    }

    /** The reason of a task whose prolog failed. */
    public static String ofProlog(String reason) {
        return describe(HookFailure.newBuilder()
                .setHook(HookKind.HOOK_KIND_PROLOG)
                .setReason(reason)
                .build());
    }
}
