package io.surestate.agent.launch;

import io.surestate.agent.host.Tools;
import io.surestate.api.StepProtocol;
import io.surestate.daemon.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds out whether the accounts of jobs could start steps in containers on this node. For an agent that is root. */
public final class ContainerStepSupport {
    private static final Duration PROBE_LIMIT = Duration.ofSeconds(10);
    private static final String NOBODY = "+65534";
    private static final String OVERLAY =
            "mount -t tmpfs probe /tmp && cd /tmp && mkdir a b c && mount -t overlay -o userxattr,lowerdir=a:b probe c";

    private ContainerStepSupport() {}

    /**
     * Why they could not; empty = nothing is known against it.
     *
     * @param installation the directory of Surestate's programs, if known
     */
    public static Optional<String> problem(Optional<Path> installation) {
        if (installation
                        .filter(home -> !Files.exists(home.resolve("bin/ssctl")))
                        .isPresent()
                && Tools.path("ssctl").isEmpty()) {
            return Optional.of("ssctl is not installed");
        }
        return canMountOverlay(Program.Bounds.ofSystem(PROBE_LIMIT))
                ? Optional.empty()
                : Optional.of("accounts cannot mount an overlay in a user namespace");
    }

    /** Returns a command that runs in AppArmor's profile if that is loaded, since the loaded one may name another path. */
    static List<String> inProfile(List<String> command) {
        boolean loaded = Tools.path("aa-exec").isPresent()
                && new Program("aa-exec", Program.Bounds.ofSystem(PROBE_LIMIT))
                                .run(List.of("-p", StepProtocol.CONTAINER_PROGRAM, "--", "true"))
                        instanceof Program.Output;
        return loaded
                ? Stream.concat(Stream.of("aa-exec", "-p", StepProtocol.CONTAINER_PROGRAM, "--"), command.stream())
                        .toList()
                : command;
    }

    /** Where AppArmor restricts user namespaces, steps have them through the profile of their program. */
    static boolean canMountOverlay(Program.Bounds bounds) {
        List<String> asNobody =
                List.of("--reuid", NOBODY, "--regid", NOBODY, "--clear-groups", "unshare", "-Urm", "sh", "-c", OVERLAY);
        List<String> inProfile = new ArrayList<>(List.of("-p", StepProtocol.CONTAINER_PROGRAM, "--", "setpriv"));
        inProfile.addAll(asNobody);
        return new Program("setpriv", bounds).run(asNobody) instanceof Program.Output
                || new Program("aa-exec", bounds).run(inProfile) instanceof Program.Output;
    }
}
