package io.surestate.api;

import io.surestate.api.access.Portals;
import io.surestate.api.v1.ClassUsers;
import io.surestate.api.v1.JobClass;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * Which job classes a user of a tenant may use, and which QOS is the default.
 *
 * @param tenants the tenant, then its ancestors
 */
public record ClassAccess(String user, List<String> tenants) {
    public boolean isOpen(JobClass one) {
        boolean toAll = one.getAllow().getUsersCount() + one.getAllow().getTenantsCount() == 0;
        return (toAll || distance(one.getAllow()).isPresent())
                && distance(one.getDeny()).isEmpty()
                // A portal can name anybody, so the name of a person only ever closes a class.
                && !one.getDeny().getUsersList().contains(Portals.person(user));
    }

    public Optional<JobClass> defaultQos(Collection<JobClass> classes) {
        return classes.stream()
                .filter(one -> distance(one.getDefaultFor()).isPresent())
                .min(Comparator.comparingInt(
                        one -> distance(one.getDefaultFor()).orElseThrow()))
                .or(() -> classes.stream()
                        .filter(one -> one.getQos() && one.getIsDefault())
                        .findFirst());
    }

    /** How closely the list names the user: 0 by name, 1 by the tenant, and one more for each ancestor. */
    private OptionalInt distance(ClassUsers listed) {
        if (listed.getUsersList().contains(user) || listed.getUsersList().contains(Portals.credentialHolder(user))) {
            return OptionalInt.of(0);
        }
        return IntStream.rangeClosed(1, tenants.size())
                .filter(level -> listed.getTenantsList().contains(tenants.get(level - 1)))
                .findFirst();
    }
}
