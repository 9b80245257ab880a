package io.surestate.server.subsystem.ledger;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.Plan;
import io.surestate.server.api.Problems;
import io.surestate.server.subsystem.job.LabelAdmission;
import java.util.List;

/** Validates and sorts the labels of a plan and of its named gangs. Pure. */
final class PlanLabels {
    private PlanLabels() {}

    static Plan admit(Plan request) {
        if (request.getLabelsCount() == 0
                && request.getGangsList().stream().allMatch(gang -> gang.getLabelsCount() == 0)) {
            return request;
        }
        Problems.range("plan.labels", request.getLabelsCount(), 0, LedgerLimits.LABELS_MAX);
        Plan.Builder plan =
                request.toBuilder().clearLabels().addAllLabels(LabelAdmission.labels(request.getLabelsList()));
        long common = chars(request.getLabelsList());
        long all = 0;
        for (int i = 0; i < request.getGangsCount(); i++) {
            GangPlacement gang = request.getGangs(i);
            String at = "plan.gangs[" + i + "].labels";
            if (gang.getName().isEmpty() && gang.getLabelsCount() > 0) {
                throw Problems.invalid(at + ": set (expected: only in a gang that has a name)");
            }
            Problems.range(
                    at + " with those of the plan",
                    request.getLabelsCount() + gang.getLabelsCount(),
                    0,
                    LedgerLimits.LABELS_MAX);
            plan.getGangsBuilder(i).clearLabels().addAllLabels(LabelAdmission.labels(gang.getLabelsList()));
            all += gang.getName().isEmpty() ? 0 : gang.getPlacementsCount() * (common + chars(gang.getLabelsList()));
        }
        Problems.range("characters in the labels of all allocations", all, 0, LedgerLimits.LABEL_CHARS_PER_PLAN_MAX);
        return plan.build();
    }

    private static long chars(List<Label> labels) {
        return labels.stream()
                .mapToLong(label -> label.getKey().length() + label.getValue().length())
                .sum();
    }
}
