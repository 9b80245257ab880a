package io.surestate.scheduler;

import io.surestate.api.v1.Plan;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The decision of a scheduler.
 *
 * @param plan the plan to commit, which has no gangs if nothing fits
 * @param reasons for each gang that stays pending, by job uid: the constraint that holds it back and the smallest
 *     change that would help
 */
public record Schedule(Plan plan, Map<String, String> reasons) {

    public Schedule {
        reasons = Collections.unmodifiableMap(new LinkedHashMap<>(reasons));
    }
}
