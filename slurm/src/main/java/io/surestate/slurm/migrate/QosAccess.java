package io.surestate.slurm.migrate;

import io.surestate.api.v1.ClassUsers;
import io.surestate.api.v1.JobClass;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Converts the QOS and DefaultQOS of Slurm's associations to the {@code allow} and {@code defaultFor} of classes.
 *
 * @param classes are keyed by Slurm's name
 */
record QosAccess(Association root, Map<String, JobClass.Builder> classes) {
    /**
     * Sets who may use each QOS, and whose default it is.
     *
     * @param restricted whether Slurm keeps users to the QOS of their association
     */
    void apply(boolean restricted) {
        Map<String, List<Association>> byUser = root.byUser();
        root.subtree().forEach(one -> one.entry.take("qos", "defaultqos"));
        classes.forEach((name, qos) -> {
            qos.setIsDefault(name.equals(root.defaultQos()));
            if (restricted && !allHave(root, name)) {
                ClassUsers allowed = allowed(name, byUser);
                qos.setAllow(allowed.getSerializedSize() == 0 ? ClassImport.ONLY_ADMIN : allowed);
            }
        });
        root.subtree()
                .filter(one -> !one.isUser() && differsFromParent(one))
                .forEach(account -> defaultOf(account).ifPresent(users -> users.addTenants(account.tenant)));
        byUser.values().stream()
                .filter(all -> all.stream().anyMatch(QosAccess::differsFromParent))
                .forEach(this::setDefault);
    }

    private static boolean allHave(Association top, String name) {
        return top.subtree().allMatch(one -> one.qos.contains(name));
    }

    private static boolean differsFromParent(Association one) {
        return one.parent
                .filter(above -> !above.defaultQos().equals(one.defaultQos()))
                .isPresent();
    }

    /** Returns who may use a QOS: whole accounts where all in them have it, and otherwise users. */
    private ClassUsers allowed(String name, Map<String, List<Association>> byUser) {
        Set<String> tenants = new TreeSet<>();
        Set<String> users = new TreeSet<>();
        Deque<Association> open = new ArrayDeque<>(root.children);
        while (!open.isEmpty()) {
            Association one = open.pop();
            if (allHave(one, name)) {
                (one.isUser() ? users : tenants).add(one.isUser() ? one.user : one.tenant);
            } else {
                open.addAll(one.children);
            }
        }
        users.stream()
                .flatMap(user -> byUser.getOrDefault(user, List.of()).stream())
                .filter(one -> !one.qos.contains(name))
                .forEach(one -> one.entry.report(
                        "qos", "-" + name, "The user has this QOS in another account, and so gets it here too."));
        return ClassUsers.newBuilder().addAllTenants(tenants).addAllUsers(users).build();
    }

    private void setDefault(List<Association> ofUser) {
        Association home =
                ofUser.stream().filter(Association::isUsersDefault).findFirst().orElse(ofUser.get(0));
        defaultOf(home).ifPresent(users -> users.addUsers(home.user));
        ofUser.stream()
                .filter(other -> !other.defaultQos().equals(home.defaultQos()))
                .forEach(other -> other.entry.report(
                        "defaultqos",
                        other.defaultQos(),
                        "A user has one default QOS, which is " + home.defaultQos() + "."));
    }

    private Optional<ClassUsers.Builder> defaultOf(Association one) {
        JobClass.Builder qos = classes.get(one.defaultQos());
        if (qos == null) {
            one.entry.report("defaultqos", one.defaultQos(), "The table of QOS lacks it.");
        }
        return Optional.ofNullable(qos).map(JobClass.Builder::getDefaultForBuilder);
    }
}
