package io.surestate.command.output;

import io.surestate.api.JobTypes;
import io.surestate.api.v1.Classification;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;
import io.surestate.manifest.dialect.EnumNames;

/** Formats a job's type. */
public final class TypeText {
    private TypeText() {}

    public static String name(JobSpec spec) {
        return name(JobTypes.effective(spec));
    }

    /** Returns the type with its source, if the job records one. */
    public static String explained(JobSpec spec) {
        return spec.hasClassification() ? explained(spec.getClassification()) : name(spec);
    }

    public static String explained(Classification classification) {
        String reason = classification.getReason().isEmpty() ? "" : ": " + classification.getReason();
        return name(classification.getType())
                + switch (classification.getSource()) {
                    case TYPE_SOURCE_STATED -> " (stated)";
                    case TYPE_SOURCE_RECOGNIZED -> " (recognized" + reason + ")";
                    case TYPE_SOURCE_DEFAULTED -> " (default" + reason + ")";
                    case TYPE_SOURCE_UNSPECIFIED, UNRECOGNIZED -> "";
                };
    }

    private static String name(JobType type) {
        return type == JobType.UNRECOGNIZED ? "UNKNOWN" : EnumNames.shortName(type.getValueDescriptor());
    }
}
