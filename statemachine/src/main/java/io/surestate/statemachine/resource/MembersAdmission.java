package io.surestate.statemachine.resource;

import io.surestate.api.LabelSelector;
import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.BudgetLimits;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Members;

/** Validates which nodes share a budget or a fabric pool. */
final class MembersAdmission {
    private MembersAdmission() {}

    static Members admit(Members members) {
        ResourceKind.require(Ranges.problem("domain", members.getDomainCount(), 0, BudgetLimits.DOMAINS_MAX));
        ResourceKind.require(LabelSelector.problem("nodeSelector", members.getNodeSelectorList()));
        Members.Builder admitted = Members.newBuilder().addAllNodeSelector(members.getNodeSelectorList());
        for (Domain domain : members.getDomainList()) {
            ResourceKind.require(Names.labelProblem("domain", domain.getLevel()));
            ResourceKind.require(Ranges.problem(
                    "domain." + domain.getLevel() + " (characters)",
                    domain.getName().length(),
                    1,
                    ApiLimits.NAME_CHARS_MAX));
            admitted.addDomainBuilder().setLevel(domain.getLevel()).setName(domain.getName());
        }
        return admitted.build();
    }
}
