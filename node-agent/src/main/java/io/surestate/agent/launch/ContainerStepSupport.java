package io.surestate.agent.launch;

import io.surestate.agent.host.Tools;
import io.surestate.daemon.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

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
        Program.Result result = new Program("setpriv", Program.Bounds.ofSystem(PROBE_LIMIT))
                .run(List.of(
                        "--reuid",
                        NOBODY,
                        "--regid",
                        NOBODY,
                        "--clear-groups",
                        "unshare",
                        "-Urm",
                        "sh",
                        "-c",
                        OVERLAY));
        return result instanceof Program.Output
                ? Optional.empty()
                : Optional.of("accounts cannot mount an overlay in a user namespace");
    }
}
