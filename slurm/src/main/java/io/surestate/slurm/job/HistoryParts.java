package io.surestate.slurm.job;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobFilter;
import io.surestate.slurm.batch.ClusterQueries;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Reads the jobs of a window for sacct, oldest first, in parts that it can sort and print without holding the others. */
public final class HistoryParts implements Iterator<List<Job>> {
    /** A part ends with the page that gives it this many jobs. */
    static final int JOBS_PER_PART = 10_000;

    private final ClusterQueries cluster;
    private final Iterator<List<Job>> pages;

    public HistoryParts(ClusterQueries cluster, JobFilter.Builder filter, TimeWindow window) {
        this.cluster = cluster;
        this.pages = cluster.jobs().pages(window.restrict(filter), true, true);
    }

    @Override
    public boolean hasNext() {
        return pages.hasNext();
    }

    @Override
    public List<Job> next() {
        cluster.jobs().forget();
        List<Job> part = new ArrayList<>(pages.next());
        while (pages.hasNext() && part.size() < JOBS_PER_PART) {
            part.addAll(pages.next());
        }
        if (pages.hasNext()) {
            // The output of a long list reaches its reader part by part, and waits for a slow one.
            cluster.caller().attach();
        }
        return part;
    }
}
