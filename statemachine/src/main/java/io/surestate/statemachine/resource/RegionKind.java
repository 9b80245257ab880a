package io.surestate.statemachine.resource;

import com.google.protobuf.UnknownFieldSet;
import io.surestate.api.JobGates;
import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.limits.RegionLimits;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.Region;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.RegionTable;
import java.util.List;
import java.util.Optional;

/** This region and its peers. */
public final class RegionKind extends ResourceKind<Region> {
    private static final long BITS_PER_SECOND_DEFAULT = 10_000_000_000L;
    private static final long BITS_PER_SECOND_MIN = 1_000_000;

    RegionKind() {
        super(KindCase.REGION, Region.class, Region.parser(), Region::getName, RegionLimits.REGIONS_MAX);
    }

    /** The server's region subsystem checks the authority, and who applies it. */
    @Override
    public Region admit(Region region) {
        require(Names.labelProblem("name", region.getName()));
        if (region.getName().equals(RegionTable.ANY)) {
            throw new InvalidResourceException("name: any (expected: another, as jobs say any for all regions)");
        }
        if (!region.getLocal()) {
            checkPeer(region);
        } else if (region.getAddressesCount()
                        + region.getTenantsCount()
                        + region.getAuthority().length()
                > 0) {
            throw new InvalidResourceException(
                    "addresses, authority or tenants: set (expected: only for a peer, without local)");
        }
        String price = region.getPrice().isEmpty() ? "1" : region.getPrice().strip();
        if (!price.matches("(\\d{1,3}(\\.\\d{1,3})?|1000)") || Double.parseDouble(price) == 0) {
            throw new InvalidResourceException(
                    Names.message("price", price, "a number from 0.001 to 1000, such as 1.25"));
        }
        long bandwidth = region.getBitsPerSecond() == 0 ? BITS_PER_SECOND_DEFAULT : region.getBitsPerSecond();
        require(Ranges.problem("bandwidth (bit/s)", bandwidth, BITS_PER_SECOND_MIN, Long.MAX_VALUE));
        return region.toBuilder()
                .setPrice(price)
                .setBitsPerSecond(bandwidth)
                .clearRevision()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
    }

    private static void checkPeer(Region region) {
        require(Ranges.problem(
                "addresses (of a peer; or local: true)", region.getAddressesCount(), 1, RegionLimits.ADDRESSES_MAX));
        region.getAddressesList().forEach(address -> require(Names.hostPortProblem("addresses", address)));
        require(Ranges.problem(
                "authority (characters)", region.getAuthority().length(), 0, RegionLimits.AUTHORITY_CHARS_MAX));
        if (region.getAuthority().contains("PRIVATE KEY")) {
            throw new InvalidResourceException(
                    "authority: holds a private key (expected: only certificates, as everybody can read it)");
        }
        require(Ranges.problem("tenants", region.getTenantsCount(), 0, RegionLimits.TENANTS_MAX));
        for (Label tenant : region.getTenantsList()) {
            require(Names.subdomainProblem("tenants", tenant.getKey()));
            require(Names.subdomainProblem("tenants." + tenant.getKey(), tenant.getValue()));
        }
    }

    @Override
    public Optional<Region> visible(ClusterState state, Region region, String tenant) {
        return Optional.of(
                tenant.isEmpty() ? region : region.toBuilder().clearTenants().build());
    }

    @Override
    protected Optional<Outcome> checkPut(ClusterState before, StateTransaction txn, List<Region> changed) {
        if (in(txn.state()).values().stream().filter(Region::getLocal).count() != 1) {
            return Optional.of(rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    changed.get(0).getName(),
                    "not one local region (expected: exactly one with local: true, which names this cluster)"));
        }
        return changed.stream()
                .filter(region ->
                        in(before).getOrDefault(region.getName(), region).getLocal() != region.getLocal())
                .findFirst()
                .map(region -> rejected(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        region.getName(),
                        "local: changed (expected: delete the region first)"));
    }

    /** The records of jobs that a peer has sent stay, in case it is registered again. */
    @Override
    protected Optional<Outcome> checkDelete(ClusterState after, Region region) {
        if (region.getLocal() && !in(after).isEmpty()) {
            return Optional.of(rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    region.getName(),
                    "is the local region (expected: delete its peers first)"));
        }
        return after.jobs().stream()
                .map(JobEntry::job)
                .filter(job -> JobGates.isSentTo(job, region.getName()))
                .findFirst()
                .map(job -> rejected(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        region.getName(),
                        "has job " + job.getName()
                                + " (expected: wait for its jobs, cancel them, or ssctl region fence)"))
                .or(() -> DependentJobs.deletionProblem(after, job -> mayNeed(after, job, region.getName()))
                        .map(problem -> rejected(ErrorCode.ERROR_CODE_ILLEGAL_STATE, region.getName(), problem)));
    }

    @Override
    public Optional<String> deletionWarning(ClusterState after, String name) {
        return DependentJobs.warning(
                        after,
                        "region " + name,
                        job -> mayNeed(after, job, name),
                        "they wait until another region that they name takes them, or this one is registered again")
                .or(() -> DependentJobs.warning(
                        after,
                        "region " + name,
                        job -> JobGates.isSentBy(job, name),
                        "it has sent them, and learns their results only if it is registered again"));
    }

    /** Whether a region may still have to be chosen for the job, and it names this one. {@code any} names the last region. */
    private boolean mayNeed(ClusterState after, Job job, String region) {
        List<String> named = job.getSpec().getRegionsList();
        boolean unplaced = job.getStatus().hasArray()
                ? !job.getStatus().getArray().getQueued().isEmpty()
                : JobGates.hasNeverStarted(job);
        return unplaced
                && (named.contains(region)
                        || (named.contains(RegionTable.ANY) && in(after).isEmpty()));
    }
}
