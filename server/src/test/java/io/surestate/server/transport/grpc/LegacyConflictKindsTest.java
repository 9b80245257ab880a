package io.surestate.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.CommitPlanResponse;
import io.surestate.api.v1.ConfirmHoldResponse;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.GetOutcomeResponse;
import io.surestate.api.v1.HoldPlanResponse;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.PlanResult;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LegacyConflictKindsTest {
    @Test
    void listsEveryKindThatTheReleaseLacks() {
        assertThat(Stream.of(ConflictKind.values())
                        .filter(kind -> kind != ConflictKind.UNRECOGNIZED)
                        .filter(kind -> kind.getNumber() > ConflictKind.CONFLICT_KIND_CORDONED_VALUE))
                .containsExactlyInAnyOrderElementsOf(LegacyConflictKinds.NEWER);
    }

    private static List<Object> replies(ConflictKind kind) {
        List<PlanConflict> conflicts = List.of(
                PlanConflict.newBuilder().setKind(kind).setMessage("why").build(),
                PlanConflict.newBuilder()
                        .setKind(ConflictKind.CONFLICT_KIND_NODE)
                        .build());
        return List.of(
                CommitPlanResponse.newBuilder().addAllConflicts(conflicts).build(),
                HoldPlanResponse.newBuilder().addAllConflicts(conflicts).build(),
                ConfirmHoldResponse.newBuilder().addAllConflicts(conflicts).build(),
                GetOutcomeResponse.newBuilder()
                        .setPlan(PlanResult.newBuilder().addAllConflicts(conflicts))
                        .build());
    }

    @Test
    void everyReplyWithConflictsIsTranslated() {
        assertThat(replies(ConflictKind.CONFLICT_KIND_QUOTA).stream().map(LegacyConflictKinds::translate))
                .containsExactlyElementsOf(replies(ConflictKind.CONFLICT_KIND_TAKEN));
    }
}
