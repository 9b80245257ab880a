package io.surestate.agent.supervision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.agent.host.Tools;
import io.surestate.api.StepProtocol;
import io.surestate.api.v1.ExecStart;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What pyxis and enroot do around the ranks of a step: profile, entry point, accounts, package managers and saving. */
@Tag("agent")
class StepImageSetupTest extends StepContainerFixture {
    private static final Result WILL_SAVE = new Result(0, List.of(StepProtocol.WILL_SAVE));

    private void changeImage(String script) throws Exception {
        shell("(cd image; " + script
                + "\n)\nmksquashfs image tiny.sqsh -noappend -all-root -quiet -no-progress -noD -noF");
    }

    @Test
    void theProfileSetsVariablesAndHidesNoDirectoryOfTheImage() throws Exception {
        changeImage("""
                echo PATH=/opt/venv/bin:/bin >etc/environment
                echo 'echo banner; PATH=/opt/spack:/usr/bin:/bin; export PATH A="of the profile" KEPT=profile B=${B:-clean}' >etc/profile
                echo 'export SURESTATE_JOB=forged' >>etc/profile""");
        startJob("alice");
        startTiny();

        assertThat(run(
                        "echo $PATH $A $B $KEPT $SURESTATE_JOB",
                        "variable B=host",
                        "variable KEPT=host",
                        "container-env KEPT"))
                .containsExactly("/opt/spack:/opt/venv/bin:/bin:/usr/bin of the profile clean host j");
    }

    @Test
    void aProfileThatExitsOnlyWarns() throws Exception {
        changeImage("echo exit 4 >etc/profile");
        startJob("alice");
        startTiny();

        assertThat(run("echo ran"))
                .hasSize(2)
                .startsWith("ran")
                .last()
                .asString()
                .contains("/etc/profile", "exit code 4");
    }

    @Test
    void theEntryPointRunsOnceAndPrintsOnRequest() throws Exception {
        changeImage(
                "echo 'echo banner; echo once >>/count; [ -z \"$FAIL\" ] || exit 3; export A=set; cd /etc; exec \"$@\"' >etc/rc");
        startJob("alice");
        String script = "echo $A $PWD $(cat /count)";
        String once = "container-entrypoint-once 1";

        startTiny();
        assertThat(run(script, "container-entrypoint 1", once, "rank 1"))
                .containsExactly("set /etc once", "set /etc once");
        startTiny();
        assertThat(run(script, "container-entrypoint 1", once, "container-entrypoint-log 1"))
                .containsExactly("set /etc once", "banner");
        startTiny();
        Result failed = result(launch(script, "container-entrypoint 1", once, "variable FAIL=1", "container-env FAIL"));
        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(failed.lines())
                .startsWith("banner")
                .anyMatch(line -> line.contains("entry point") && line.contains("exit code 3"));
        assertNothingIsLeft();
    }

    @Test
    void theRanksHaveTheJobsSharedMemoryAndMayGiveFilesAway() throws Exception {
        startJob("alice");
        assertThat(result(exec(ExecStart.newBuilder().addAllCommand(List.of("sh", "-c", "echo staged >/dev/shm/data"))))
                        .exitCode())
                .isZero();
        startTiny(
                "source " + root.resolve("data"), "target /work", "flags ", "source umount", "target /work", "flags ");

        assertThat(run("cat /dev/shm/data; touch /work/f; chown 7:5 /work/f && echo given"))
                .containsExactly("staged", "given");
        assertThat(root.resolve("data")).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"remap-root 1", "unknown 1"})
    void theEntryOfTheAccountHasTheMountedHome(String field) throws Exception {
        changeImage("printf 'root:x:0:0::/work:/bin/sh\\nother:x:%s:1::/work:/bin/sh\\n' $(id -u nobody) >etc/passwd");
        startJob("alice");
        startTiny(field, "home /home/alice", "source " + root.resolve("data"), "target /home/alice", "flags ");

        assertThat(run("grep \":x:$(id -u):\" /etc/passwd | cut -d: -f6")).containsExactly("/home/alice");
    }

    @Test
    void theFilesOfEveryOwnerBelongToTheAccount() throws Exception {
        shell("mksquashfs image tiny.sqsh -noappend -force-uid 7 -force-gid 7 -quiet -no-progress");
        startJob("alice");
        startTiny();

        assertThat(run("echo >>/etc/rc && stat -c %U /etc/environment")).containsExactly("nobody");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "alice"})
    void aSavedContainerHasItsChangesButNotItsMounts(String principal) throws Exception {
        shell("echo host >data/file; echo driver >'data/lib[1].so'");
        startJob(principal);
        String saved = root.resolve("data/saved.sqsh").toString();
        assertThat(start(
                        "",
                        "image " + root.resolve("tiny.sqsh"),
                        "save " + saved,
                        "source " + root.resolve("data"),
                        "target /data",
                        "flags ",
                        "source " + root.resolve("data/lib[1].so"),
                        "target /work/lib[1].so",
                        "flags "))
                .isEqualTo(WILL_SAVE);
        assertThat(result(launch("echo made >/work/new; rm /link; exit 3", "container-save " + saved))
                        .exitCode())
                .isEqualTo(3);
        assertThat(Files.getOwner(root.resolve("data/saved.sqsh")).getName()).isEqualTo("nobody");

        assertThat(start("", "image " + saved).exitCode()).isZero();
        assertThat(run("echo $FLAVOR; cat new; ls /work; ls -A /data; [ ! -e /link ]"))
                .containsExactly("of the image", "made", "new");
        assertNothingIsLeft();
    }

    @Test
    void aSavedOciImageKeepsItsConfiguration() throws Exception {
        assumeTrue(Tools.path("umoci").isPresent(), "umoci is missing: run .ci/packages");
        shell("""
                umoci init --layout oci; umoci new --image oci:1; umoci insert --image oci:1 image /
                umoci config --image oci:1 --config.env 'FLAVOR=a b' --config.workingdir /new \\
                  --config.entrypoint env --config.entrypoint "A=it's"
                chmod -R a+rX oci
                """);
        startJob("alice");
        String image = root.resolve("oci") + ":1";
        String saved = root.resolve("data/saved.sqsh").toString();
        assertThat(start(image, "image " + image, "save " + saved)).isEqualTo(WILL_SAVE);
        run("true", "container-save " + saved);

        assertThat(start("", "image " + saved).exitCode()).isZero();
        assertThat(run("echo $PWD $FLAVOR $A", "container-entrypoint 1")).containsExactly("/new a b it's");
    }

    @Test
    void aContainerThatCannotBeSavedFailsItsStep() throws Exception {
        startJob("alice");
        assertThat(start("", "image " + root.resolve("tiny.sqsh"), "save " + root.resolve("x.sqsh")))
                .matches(refused ->
                        refused.exitCode() == 1 && refused.lines().get(0).contains("that the job can write"));

        startTiny();
        Result failed = result(launch("true", "container-save " + root.resolve("x.sqsh")));
        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(failed.lines()).singleElement().asString().contains("was not saved", "Permission denied");
        assertNothingIsLeft();
    }

    /** The image has this machine's apt, dpkg, bash and profile, and the repository is a directory. */
    @Test
    void aptInstallsAPackageAsRemappedRoot() throws Exception {
        assumeTrue(Tools.path("apt-get").isPresent() && Tools.path("dpkg-deb").isPresent(), "apt is missing");
        changeImage("""
                for file in $(dpkg -L apt dpkg tar | grep -E '^(/usr)?/(s?bin|lib/apt/methods|share/dpkg)/' | grep -v /sh/) \\
                  /usr/bin/diff /sbin/ldconfig /bin/bash; do
                  [ -f $file ] || continue
                  for needed in $file $(ldd $file 2>/dev/null | grep -o '/[^ ]*'); do
                    [ -e ".$needed" -a "${needed#/bin/}" = $needed ] || cp -L --remove-destination --parents $needed .
                  done
                done
                mkdir -p etc/apt/preferences.d var/lib/dpkg/info var/lib/dpkg/updates var/lib/apt/lists var/cache/apt var/log/apt
                cp /etc/profile etc; : >var/lib/dpkg/status; echo PATH=/usr/sbin:/usr/bin:/sbin:/bin >etc/environment
                printf 'root:x:0:0::/root:/bin/sh\\n_apt:x:42:65534::/:/bin/false\\n' >etc/passwd
                printf 'root:x:0:\\nadm:x:4:\\n' >etc/group
                echo 'deb [trusted=yes] copy:/repository ./' >etc/apt/sources.list
                mkdir -p repository ../package/DEBIAN ../package/opt; echo installed >../package/opt/hello; chown 7:7 ../package/opt/hello
                printf 'Package: hello\\nVersion: 1\\nArchitecture: all\\nMaintainer: m\\nDescription: d\\n' >../package/DEBIAN/control
                dpkg-deb -Zgzip -b ../package repository/hello.deb; cd repository
                { cat ../../package/DEBIAN/control; echo Filename: ./hello.deb; echo Size: $(stat -c %s hello.deb)
                  echo SHA256: $(sha256sum <hello.deb | cut -c1-64); } >Packages""");
        startJob("alice");
        startTiny("remap-root 1");

        assertThat(run("apt-get update && apt-get install -y hello && cat /opt/hello"))
                .contains("installed");
    }
}
