package io.surestate.statemachine.resource;

import com.google.protobuf.UnknownFieldSet;
import io.surestate.api.AttestationPolicies;
import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.limits.AttestationLimits;
import io.surestate.api.v1.AttestationPolicy;
import io.surestate.api.v1.AttestationVerdict;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.SnpTcb;
import io.surestate.api.v1.Tee;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.Verdicts;
import java.util.List;
import java.util.Locale;

/** Attestation policies. Changing or deleting one suspends the verdicts that it gave. */
public final class AttestationKind extends ResourceKind<AttestationPolicy> {
    private static final List<String> TCB_STATUSES = List.of(
            "UpToDate",
            "SWHardeningNeeded",
            "ConfigurationNeeded",
            "ConfigurationAndSWHardeningNeeded",
            "OutOfDate",
            "OutOfDateConfigurationNeeded");
    private static final int VMPL_MAX = 3;
    private static final int SVN_MAX = 255;

    AttestationKind() {
        super(
                KindCase.ATTESTATION,
                AttestationPolicy.class,
                AttestationPolicy.parser(),
                AttestationPolicy::getName,
                AttestationLimits.POLICIES_MAX);
    }

    /** The server's attestation subsystem checks the certificates and the collateral. */
    @Override
    public AttestationPolicy admit(AttestationPolicy policy) {
        require(Names.labelProblem("name", policy.getName()));
        require(Ranges.problem("roots (characters)", policy.getRoots().length(), 1, AttestationLimits.ROOTS_CHARS_MAX));
        long collateral =
                policy.getCollateralList().stream().mapToLong(String::length).sum();
        require(Ranges.problem("collateral (characters)", collateral, 0, AttestationLimits.COLLATERAL_CHARS_MAX));
        long validity = policy.getValidityMillis() == 0
                ? AttestationLimits.VALIDITY_MILLIS_DEFAULT
                : policy.getValidityMillis();
        require(Ranges.durationProblem(
                "validity", validity, AttestationLimits.VALIDITY_MILLIS_MIN, AttestationLimits.VALIDITY_MILLIS_MAX));
        List<String> measurements = switch (policy.getTee()) {
            case TEE_SEV_SNP -> measurements(policy, "[0-9a-f]{96}", "96 hexadecimal digits");
            case TEE_TDX ->
                measurements(
                        policy,
                        "[0-9a-f]{96}(:([0-9a-f]{96}|\\*)){0,4}",
                        "MRTD:RTMR0:RTMR1:RTMR2:RTMR3 or a start of that, each 96 hexadecimal digits");
            case TEE_SGX -> measurements(policy, "[0-9a-f]{64}", "64 hexadecimal digits");
            default -> throw new InvalidResourceException("tee: absent or unknown (expected: SEV_SNP, TDX or SGX)");
        };
        if (policy.getTee() == Tee.TEE_SEV_SNP) {
            checkAmd(policy);
        } else {
            checkIntel(policy);
        }
        return policy.toBuilder()
                .setValidityMillis(validity)
                .clearMeasurements()
                .addAllMeasurements(measurements)
                .clearRevision()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
    }

    private static List<String> measurements(AttestationPolicy policy, String form, String expected) {
        require(Ranges.problem("measurements", policy.getMeasurementsCount(), 1, AttestationLimits.MEASUREMENTS_MAX));
        List<String> all = policy.getMeasurementsList().stream()
                .map(text -> text.toLowerCase(Locale.ROOT))
                .toList();
        require(all.stream()
                .filter(text -> !text.matches(form))
                .findFirst()
                .map(text -> Names.message("measurements", text, expected)));
        return all;
    }

    private static void checkAmd(AttestationPolicy policy) {
        if (!policy.hasMinTcb()) {
            throw new InvalidResourceException(
                    "minTcb: absent (expected: the lowest versions to accept, or {} for any)");
        }
        if (policy.getTcbStatusesCount() > 0) {
            throw new InvalidResourceException("tcbStatuses: set (expected: only for TDX and SGX)");
        }
        checkVersions("minTcb", policy.getMinTcb());
        checkVersions("minLaunchTcb", policy.getMinLaunchTcb());
        require(Ranges.problem("maxVmpl", policy.getMaxVmpl(), 0, VMPL_MAX));
        checkBits("launchMitigations", policy.getLaunchMitigationsList());
        checkBits("currentMitigations", policy.getCurrentMitigationsList());
    }

    private static void checkVersions(String name, SnpTcb tcb) {
        tcb.getAllFields()
                .forEach((field, value) ->
                        require(Ranges.problem(name + "." + field.getName(), (Integer) value, 0, SVN_MAX)));
    }

    private static void checkBits(String name, List<Integer> bits) {
        require(Ranges.problem(name + " (entries)", bits.size(), 0, Long.SIZE));
        bits.forEach(bit -> require(Ranges.problem(name, bit, 0, Long.SIZE - 1)));
    }

    private static void checkIntel(AttestationPolicy policy) {
        if (policy.hasMinTcb() || policy.getMaxVmpl() != 0 || policy.getAllowMissingCrl()) {
            throw new InvalidResourceException("minTcb, maxVmpl or allowMissingCrl: set (expected: only for SEV_SNP)");
        }
        if (AttestationPolicies.hasLaunchRules(policy)) {
            throw new InvalidResourceException(
                    "minLaunchTcb, requireAliasCheck or mitigations: set (expected: only for SEV_SNP)");
        }
        require(Ranges.problem("tcbStatuses", policy.getTcbStatusesCount(), 0, TCB_STATUSES.size()));
        require(policy.getTcbStatusesList().stream()
                .filter(status -> !TCB_STATUSES.contains(status))
                .findFirst()
                .map(status -> Names.message("tcbStatuses", status, String.join(", ", TCB_STATUSES))));
    }

    @Override
    public int levelOf(AttestationPolicy policy) {
        return AttestationPolicies.hasLaunchRules(policy) ? FeatureLevels.SNP_LAUNCH_RULES : FeatureLevels.ATTESTATION;
    }

    @Override
    public boolean isAdminOnly() {
        return true;
    }

    /** Equal lists mean that no policy was created, changed or deleted in between. */
    public List<Long> revisions(ClusterState state) {
        return in(state).values().stream().map(AttestationPolicy::getRevision).toList();
    }

    @Override
    protected AttestationPolicy put(StateTransaction txn, AttestationPolicy policy) {
        suspend(txn, policy.getName(), "changed");
        return super.put(txn, policy);
    }

    @Override
    protected void delete(StateTransaction txn, AttestationPolicy policy) {
        suspend(txn, policy.getName(), "was deleted");
        super.delete(txn, policy);
    }

    private static void suspend(StateTransaction txn, String policy, String what) {
        for (NodeEntry entry : txn.state().nodes()) {
            AttestationVerdict verdict = entry.node().getStatus().getAttestation();
            if (entry.attested() && verdict.getPolicy().equals(policy)) {
                Node.Builder node = entry.node().toBuilder();
                node.getStatusBuilder()
                        .setAttestation(Verdicts.suspended(verdict, "policy " + policy + " " + what, txn.timeMillis()));
                txn.put(node);
            }
        }
    }
}
