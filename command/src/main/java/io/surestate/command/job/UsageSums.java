package io.surestate.command.job;

import io.surestate.api.v1.AccountingGrpc;
import io.surestate.api.v1.ListUsageSumsRequest;
import io.surestate.api.v1.ListUsageSumsResponse;
import io.surestate.command.connect.Session;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** Reads the sums of usage, for {@code ssctl usage} and sreport. */
public final class UsageSums {
    /** Until its history is summed, as after an upgrade, a cluster reads the records of the whole period for one reply. */
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private UsageSums() {}

    /** Returns one reply with the sums of all pages. */
    public static ListUsageSumsResponse read(Session session, ListUsageSumsRequest.Builder request) {
        ListUsageSumsResponse.Builder all =
                session.call(AccountingGrpc.getListUsageSumsMethod(), request.build(), PATIENCE).toBuilder();
        while (!all.getPage().getNextPageToken().isEmpty()) {
            request.getPageBuilder().setToken(all.getPage().getNextPageToken());
            ListUsageSumsResponse page =
                    session.call(AccountingGrpc.getListUsageSumsMethod(), request.build(), PATIENCE);
            all.addAllSums(page.getSumsList())
                    .setPage(page.getPage())
                    .setApproximate(all.getApproximate() || page.getApproximate());
        }
        return all.build();
    }

    /** Says what the sums of a period that starts at this time may lack. */
    public static List<String> caveats(ListUsageSumsResponse sums, long startMillis, ZoneId zone) {
        List<String> caveats = new ArrayList<>();
        if (startMillis < sums.getCompleteFromMillis()) {
            caveats.add("History limits may have removed jobs of this period. The sums are complete from "
                    + Instant.ofEpochMilli(sums.getCompleteFromMillis())
                            .atZone(zone)
                            .truncatedTo(ChronoUnit.SECONDS)
                            .format(DateTimeFormatter.ISO_OFFSET_DATE_TIME)
                    + "; see ssctl cluster history.");
        }
        if (sums.getApproximate()) {
            caveats.add("The period cuts a half hour whose jobs were purged, and has a proportional part of it.");
        }
        return caveats;
    }
}
