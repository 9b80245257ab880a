package io.surestate.scheduler.cluster.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Tenant;
import io.surestate.statemachine.state.value.AllocationStates;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Proves that the checker finds wrong decisions: each queue with a {@link Defect} must violate its check. */
class MutantQueuesTest {
    /** A change of the real queue alters what a seed does, so the seeds after the pinned one may catch a mutant too. */
    private static final int SEEDS_MAX = 500;

    /** @param seed is the first that is known to catch it */
    record Mutant(String name, Check check, long seed, Defect defect) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Mutant> mutants() {
        return Stream.of(
                new Mutant("a node is overlooked", Check.NO_START_FITS_AT_REST, 1_000_000, Defects.seeingNodes(node -> {
                    if (node.getName().equals("n2")) {
                        node.getStatusBuilder().getCordonBuilder();
                    }
                })),
                new Mutant(
                        "maxima are ignored",
                        Check.TAKERS_KEEP_LIMITS,
                        1_000_014,
                        Defects.seeingTenants(Tenant.Builder::clearMax)),
                new Mutant(
                        "maintenances are ignored",
                        Check.TAKERS_KEEP_OFF_WINDOWS,
                        1_000_024,
                        Defects.withoutMaintenances()),
                new Mutant(
                        "one IMEX channel is never given",
                        Check.NO_START_FITS_AT_REST,
                        1_000_000,
                        Defects.seeingNodes(node -> {
                            if (node.getSpec().getImexChannels() > 2) {
                                node.getSpecBuilder()
                                        .setImexChannels(node.getSpec().getImexChannels() - 1);
                            }
                        })),
                new Mutant(
                        "missed turns are not noticed",
                        Check.MISSED_TURN_GOES_TO_OTHERS,
                        1_000_129,
                        Defects.seeingStoredJobs(job -> {
                            if (job.getStatus().hasTurn()) {
                                job.getStatusBuilder().getTurnBuilder().clearMissed();
                            }
                        })),
                new Mutant(
                        "data sets are ignored",
                        Check.STARTS_PREFER_THEIR_DATA,
                        1_000_003,
                        Defects.seeingQueuedJobs(job ->
                                job.getSpecBuilder().getGroupsBuilderList().forEach(TaskGroup.Builder::clearDataSets))),
                new Mutant(
                        "caches are ignored",
                        Check.TAKERS_HAVE_ROOM_FOR_DATA,
                        1_000_000,
                        Defects.seeingNodes(node -> node.getStatusBuilder().clearDataSetRoom())),
                new Mutant(
                        "training is placed like batch work",
                        Check.STARTS_PREFER_THEIR_BANDWIDTH,
                        1_000_002,
                        Defects.seeingQueuedJobs(job -> job.getSpecBuilder().setType(JobType.JOB_TYPE_BATCH))),
                new Mutant(
                        "guarantees are ignored",
                        Check.NO_START_CAN_RECLAIM_AT_REST,
                        1_000_002,
                        Defects.seeingTenants(Tenant.Builder::clearGuaranteed)),
                new Mutant(
                        "no stop is ever overdue",
                        Check.NO_PLAN_COUNTS_ON_OVERDUE_STOP,
                        1_000_003,
                        Defects.seeingAllocations(one -> one.getState() == AllocationState.ALLOCATION_STATE_RELEASING
                                ? one.setChangedClusterMillis(Long.MAX_VALUE / 4)
                                : one)),
                new Mutant(
                        "a claimant waits for its victim for ever",
                        Check.CLAIMANTS_TURN_TO_OTHER_VICTIMS,
                        1_000_003,
                        Defects.seeingAllocations(one -> AllocationStates.isNomination(one.build())
                                ? one.setCreatedMillis(Long.MAX_VALUE / 4)
                                : one)),
                new Mutant(
                        "every tenant preempts by priority",
                        Check.VICTIMS_ARE_NOT_PROTECTED,
                        1_000_002,
                        Defects.seeingTenants(tenant -> tenant.setPreemptLowerPriority(true))),
                new Mutant(
                        "lost work is no harm",
                        Check.HARM_IS_NEAR_LEAST,
                        1_000_153,
                        Defects.seeingStoredJobs(job -> job.getSpecBuilder().getSavesStateBuilder())),
                new Mutant(
                        "a gang stops where it could shrink",
                        Check.KIND_OF_VICTIMS_IS_LEAST,
                        1_000_000,
                        Defects.stoppingWholeGangs()),
                new Mutant(
                        "the elements of arrays go last",
                        Check.ARRAY_IS_LIKE_SINGLE_JOBS,
                        1_000_005,
                        Defects.seeingQueuedJobs(job -> {
                            if (job.hasElement()) {
                                job.getSpecBuilder().setPriority(-100);
                            }
                        })),
                new Mutant(
                        "all parts share one depth of the queue",
                        Check.PARTS_WITH_OWN_TENANTS_ARE_INDEPENDENT,
                        1_000_013,
                        Defects.withDepth(2)),
                new Mutant(
                        "a restart makes a job the youngest",
                        Check.RECOVERY_KEEPS_SENIORITY,
                        1_000_350,
                        Defects.seeingAllocations(Allocation.Builder::clearSeniority)),
                new Mutant(
                        "a new job starts later than its explanation says",
                        Check.CAN_START_NOW_IS_FOLLOWED_BY_START,
                        1_000_001,
                        Defects.seeingQueuedJobs(job -> job.getStatusBuilder()
                                .setNotBeforeMillis(job.getCreatedMillis() + 2 * Driver.PAUSE_MILLIS))));
    }

    @ParameterizedTest
    @MethodSource("mutants")
    @Tag("scheduling")
    void theCheckerCatches(Mutant mutant) {
        OptionalLong caught = LongStream.range(mutant.seed, mutant.seed + SEEDS_MAX)
                .filter(seed ->
                        violates(seed, mutant.defect, mutant.check) && !violates(seed, Defect.NONE, mutant.check))
                .findFirst();

        assertThat(caught).isPresent();
        System.out.println(mutant + ": caught by the seed " + caught.orElseThrow());
    }

    private static boolean violates(long seed, Defect defect, Check check) {
        return Checker.check(seed, defect).violated().contains(check);
    }

    @Test
    void eachRuleHasAMutant() {
        assertThat(mutants().map(mutant -> mutant.check.rule))
                .containsAll(Stream.of(Check.values())
                        .map(check -> check.rule)
                        .filter(rule -> rule > 0)
                        .toList());
    }
}
