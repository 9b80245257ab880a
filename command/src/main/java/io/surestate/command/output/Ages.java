package io.surestate.command.output;

import io.surestate.api.EffectiveTime;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.JobStatus;
import io.surestate.client.ClusterTime;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** Formats timestamps and durations relative to cluster time. Immutable. */
public final class Ages {
    private static final DateTimeFormatter CLOCK =
            DateTimeFormatter.ofPattern("HH:mm:ss.SSS").withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter MOMENT =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss").withZone(ZoneOffset.UTC);
    private static final long MINUTE = 60;
    private static final long HOUR = 3_600;
    private static final long DAY = 86_400;

    private final long nowMillis;
    private final long clusterMillis;

    /** Deadlines are compared with cluster time, timestamps with cluster time plus the offset. */
    public Ages(long clusterMillis, long wallOffsetMillis) {
        this.clusterMillis = clusterMillis;
        this.nowMillis = clusterMillis + wallOffsetMillis;
    }

    /** Returns a formatter for the time of a server's answer. */
    public static Ages of(GetStatusResponse status) {
        return new Ages(ClusterTime.of(status), status.getMeta().getWallOffsetMillis());
    }

    /** Returns the present as a timestamp. */
    public long nowMillis() {
        return nowMillis;
    }

    /** Returns how long ago a timestamp was, or an empty string for 0. */
    public String since(long millis) {
        return millis == 0 ? "" : length(nowMillis - millis);
    }

    /** Returns how long it is until a deadline, such as {@code in 5s} or {@code over}, or an empty string for 0. */
    public String until(long millis) {
        if (millis == 0) {
            return "";
        }
        return millis <= clusterMillis ? "over" : "in " + length(millis - clusterMillis);
    }

    /** Returns the time from {@code start} to {@code end}, or to now if that is 0. It is empty if {@code start} is 0. */
    public String between(long start, long end) {
        return start == 0 ? "" : length((end == 0 ? nowMillis : end) - start);
    }

    /** Returns a job's productive time so far; {@code silentSinceMillis} is as for {@link EffectiveTime#of(JobStatus, long, long)}. */
    public EffectiveTime effective(JobStatus status, long silentSinceMillis) {
        return EffectiveTime.of(status, nowMillis, silentSinceMillis);
    }

    /** Formats a duration in its two largest units: {@code 5s}, {@code 3m20s}, {@code 2h5m}, {@code 4d3h}. */
    public static String length(long millis) {
        long seconds = Math.max(0, millis) / 1000;
        if (seconds < MINUTE) {
            return seconds + "s";
        }
        if (seconds < HOUR) {
            return two(seconds / MINUTE, "m", seconds % MINUTE, "s");
        }
        if (seconds < DAY) {
            return two(seconds / HOUR, "h", seconds % HOUR / MINUTE, "m");
        }
        return two(seconds / DAY, "d", seconds % DAY / HOUR, "h");
    }

    private static String two(long large, String largeUnit, long small, String smallUnit) {
        return large + largeUnit + (small == 0 ? "" : small + smallUnit);
    }

    /** Formats the date and time in UTC: {@code 2026-09-21 14:13:20}. */
    public static String moment(long millis) {
        return MOMENT.format(Instant.ofEpochMilli(millis));
    }

    /** Formats the time of day in UTC. */
    public static String clock(long millis) {
        return CLOCK.format(Instant.ofEpochMilli(millis));
    }
}
