package io.surestate.agent.launch;

import io.surestate.agent.environment.AscendChips;
import io.surestate.agent.environment.Confinement;
import io.surestate.agent.environment.GrantedDevices;
import io.surestate.api.v1.DesiredTask;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Fits a task's devices to the rules of Ascend's driver (uda_access.c and uda_user_kernel_api.c of CANN's driver). Immutable.
 *
 * <p>Outside the host's mount namespace, its library opens every chip that it finds, and fails if one is refused. A chip then belongs
 * to that namespace until it ends. So such a task must find no chips but its own, and all its processes must share one namespace. Root
 * with all capabilities is the driver's administrator, which is exempt and counts all chips whatever its cgroup.
 *
 * @param devices has all kinds, and is unchanged on a node without chips
 * @param fields are the launcher's instructions
 */
record AscendAccess(GrantedDevices devices, List<LaunchPlan.Field> fields) {
    private static final int WHOLE_MILLI = 1_000;

    static AscendAccess of(DesiredTask task, TaskAccount found, DriverSettings settings) {
        GrantedDevices granted = settings.isolation().devices(task);
        if (AscendChips.files(granted.ofNode()).stream().map(Path::of).noneMatch(Files::exists)) {
            return new AscendAccess(granted, List.of());
        }
        boolean sandboxed = !task.getPrincipal().isEmpty() && settings.sandbox().isolate();
        boolean ordinary = found.account().filter(account -> account.uid() != 0).isPresent();
        return of(task, granted, sandboxed, ordinary, AgentPrivileges.ofThisProcess());
    }

    /** @param ordinary says whether the task changes to an account other than root */
    static AscendAccess of(
            DesiredTask task, GrantedDevices granted, boolean sandboxed, boolean ordinary, AgentPrivileges agent) {
        boolean container = !task.getGroup().getImage().isEmpty();
        if (!container && !sandboxed && (agent.onHost() || !agent.canMount())) {
            return new AscendAccess(granted, List.of());
        }
        GrantedDevices own = granted.withoutExclusiveChipsOfPeers().withChipsConfinedBy(Confinement.CONTAINER);
        boolean seesLess = !own.visible().equals(granted.visible());
        if (!container && !ordinary && agent.isAdministrator() && (seesLess || holdsFraction(task))) {
            // Only the administrator can use a chip together with other tasks.
            return new AscendAccess(granted.withChipsConfinedBy(Confinement.NONE), List.of());
        }
        List<LaunchPlan.Field> fields = new ArrayList<>();
        if (seesLess) {
            fields.add(new LaunchPlan.Field(
                    "warning", "deviceSharing ALL is ignored for NPUs without " + AscendChips.SHARED));
        }
        if (!container) {
            fields.add(new LaunchPlan.Field("namespace", "shared"));
            AscendChips.files(own.ofNode()).stream()
                    .filter(own.deniedFiles()::contains)
                    .forEach(file -> fields.add(new LaunchPlan.Field("absent", file)));
        }
        return new AscendAccess(own, List.copyOf(fields));
    }

    private static boolean holdsFraction(DesiredTask task) {
        return task.getAllocation().getClaim().getDevicesList().stream()
                .anyMatch(share -> share.getMilli() < WHOLE_MILLI);
    }

    /** Returns the fields that tell the container of a step which chips the node has, and which of them it may keep. */
    static List<String> stepFields(GrantedDevices granted) {
        return Stream.concat(
                        AscendChips.files(granted.ofNode()).stream().map(file -> "node-chip " + file),
                        AscendChips.files(granted.withoutExclusiveChipsOfPeers().visible()).stream()
                                .map(file -> "chip " + file))
                .toList();
    }
}
