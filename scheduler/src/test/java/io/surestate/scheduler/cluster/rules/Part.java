package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.TenantUpdate;
import java.util.List;

/**
 * A part of a cluster that shares no node with another, or the whole cluster.
 *
 * @param prefix begins the names of its jobs
 * @param model is the device model that sets it apart, or is empty
 */
record Part(
        String prefix,
        List<Host> hosts,
        String model,
        List<TenantUpdate> tenants,
        List<String> submitters,
        List<JobClass> classes) {
    int gpus() {
        return hosts.stream().mapToInt(Host::gpus).sum();
    }

    List<String> classNames(boolean qos) {
        return classes.stream()
                .filter(one -> one.getQos() == qos)
                .map(JobClass::getName)
                .toList();
    }
}
