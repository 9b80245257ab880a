package io.surestate.command.job;

import com.google.common.collect.Lists;
import io.surestate.api.ElementName;
import io.surestate.api.IndexSet;
import io.surestate.api.JobNumbers;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.ArrayElement;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the jobs of many ids with few requests. */
public record JobIds(JobLookup jobs) {
    /** Up to this many ids are looked up one by one, which is as fast. */
    private static final int FEW = 4;

    /** Returns what {@link JobLookup#find} would for each id, in their order. Of many ids, the jobs are summaries. */
    public Map<String, Optional<Job>> findAll(List<String> ids) {
        Map<String, Optional<Job>> known = new HashMap<>();
        if (ids.size() > FEW) {
            addNumbered(ids, known);
            addElements(ids, known);
        }
        Map<String, Optional<Job>> found = new LinkedHashMap<>();
        ids.forEach(id -> found.put(id, known.computeIfAbsent(id, this::find)));
        return found;
    }

    private Optional<Job> find(String id) {
        return jobs.find(id).map(GetJobResponse::getJob);
    }

    private void addNumbered(List<String> ids, Map<String, Optional<Job>> known) {
        Map<String, String> byUid = new TreeMap<>();
        ids.stream().filter(JobNumbers::isNumber).forEach(id -> byUid.put(JobNumbers.toUid(id), id));
        for (List<String> uids : Lists.partition(List.copyOf(byUid.keySet()), ApiLimits.FILTER_VALUES_MAX)) {
            jobs.withUids(uids, false)
                    .forEach(job -> known.put(byUid.getOrDefault(job.getUid(), ""), Optional.of(job)));
        }
    }

    private void addElements(List<String> ids, Map<String, Optional<Job>> known) {
        Map<String, List<ElementName>> byArray = ids.stream()
                .flatMap(id -> ElementName.parse(id).stream())
                .collect(Collectors.groupingBy(ElementName::array));
        byArray.forEach((id, named) -> {
            if (named.size() > FEW) {
                IndexSet wanted = IndexSet.of(named.stream().mapToInt(ElementName::index));
                Map<Integer, Job> elements = find(id).filter(
                                job -> job.getStatus().hasArray())
                        .map(array -> elements(array, wanted))
                        .orElse(Map.of());
                named.forEach(name -> known.put(name.toString(), Optional.ofNullable(elements.get(name.index()))));
            }
        });
    }

    /** The elements are read after their array, so one that has become a job meanwhile is not taken for a queued one. */
    private Map<Integer, Job> elements(Job array, IndexSet wanted) {
        IndexSet all = IndexSet.parse(array.getSpec().getArray().getIndices());
        IndexSet queued = IndexSet.parse(array.getStatus().getArray().getQueued());
        Map<Integer, Job> elements = new HashMap<>();
        // Such a dependency differs from element to element.
        if (array.getStatus().getWaitingFor().getAfterCorrespondingCount() > 0) {
            wanted.stream()
                    .filter(all::contains)
                    .forEach(index -> element(array, index).ifPresent(found -> elements.put(index, found)));
            return elements;
        }
        Job placeholder = placeholder(array).build();
        wanted.stream().filter(queued::contains).forEach(index -> {
            Job element = withIndex(placeholder, index);
            jobs.shareWaitReason(array, element);
            elements.put(index, element);
        });
        jobs.elements(array, elements.size() < wanted.size())
                .forEach(element -> elements.put(element.getElement().getIndex(), element));
        // The others were cancelled while queued, or have left the history. A server says the same of each.
        int[] others = wanted.stream()
                .filter(index -> all.contains(index) && !elements.containsKey(index))
                .toArray();
        if (others.length > 0) {
            element(array, others[0])
                    .ifPresent(first ->
                            Arrays.stream(others).forEach(index -> elements.put(index, withIndex(first, index))));
        }
        return elements;
    }

    private Optional<Job> element(Job array, int index) {
        return jobs.find(array.getTenant(), new ElementName(array.getUid(), index).toString())
                .map(GetJobResponse::getJob);
    }

    private static Job withIndex(Job element, int index) {
        ArrayElement place = element.getElement();
        return element.toBuilder()
                .setUid(new ElementName(place.getArrayUid(), index).toString())
                .setName(new ElementName(place.getArrayName(), index).toString())
                .setElement(place.toBuilder().setIndex(index))
                .build();
    }

    /** Returns what a server says of a queued element, apart from its index. */
    private static Job.Builder placeholder(Job array) {
        IndexSet all = IndexSet.parse(array.getSpec().getArray().getIndices());
        return array.toBuilder()
                .clearGeneration()
                .setSpec(array.getSpec().toBuilder().clearArray().clearDependencies())
                .setStatus(JobStatus.newBuilder()
                        .setPhase(JobPhase.JOB_PHASE_PENDING)
                        .setAttempt(1))
                .setElement(ArrayElement.newBuilder()
                        .setArrayUid(array.getUid())
                        .setArrayName(array.getName())
                        .setCount(all.size())
                        .setMinIndex(all.min())
                        .setMaxIndex(all.max()));
    }
}
