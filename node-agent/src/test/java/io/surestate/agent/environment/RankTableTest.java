package io.surestate.agent.environment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Gang;
import io.surestate.api.v1.GangNode;
import io.surestate.api.v1.HcclDevice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RankTableTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    Path work;

    /** A node for each SuperPoD id, with NPUs 2 and 3; a dash = in none. */
    private static Gang gang(String pods, boolean addressed) {
        Gang.Builder gang = Gang.newBuilder();
        for (String pod : pods.split(" ", -1)) {
            int at = gang.getNodesCount();
            GangNode.Builder node = gang.addNodesBuilder().setName("n" + at).setAddress("10.0.0." + at);
            for (int id : List.of(2, 3)) {
                HcclDevice.Builder npu = node.addNpusBuilder().setDeviceId(id);
                npu.setDeviceIp(addressed ? "10.1." + at + "." + id : "");
                if (!pod.equals("-")) {
                    npu.setSuperPodId(pod).setSuperDeviceId(at + "0" + id);
                }
            }
        }
        return gang.build();
    }

    private JsonNode table(Gang gang) throws IOException {
        HostFiles files = HostFiles.in(work, Path.of("launcher"));
        files.write(gang);
        Map<String, String> variables =
                files.rankTableVariables(DesiredTask.newBuilder().setGang(gang).build());
        String file = work.resolve(".surestate/hccl.json").toString();
        assertThat(variables)
                .isEqualTo(Map.of("SURESTATE_RANK_TABLE", file, "RANKTABLEFILE", file, "RANK_TABLE_FILE", file));
        return JSON.readTree(Files.readString(Path.of(file)));
    }

    @Test
    void serversOutsideSuperPodsGetVersionOne() throws IOException {
        assertThat(table(gang("- -", true))).isEqualTo(JSON.readTree("""
                {"status": "completed", "version": "1.0", "server_count": "2", "server_list": [
                  {"server_id": "10.0.0.0", "host_ip": "10.0.0.0", "container_ip": "10.0.0.0", "device": [
                    {"device_id": "2", "device_ip": "10.1.0.2", "rank_id": "0"},
                    {"device_id": "3", "device_ip": "10.1.0.3", "rank_id": "1"}]},
                  {"server_id": "10.0.0.1", "host_ip": "10.0.0.1", "container_ip": "10.0.0.1", "device": [
                    {"device_id": "2", "device_ip": "10.1.1.2", "rank_id": "2"},
                    {"device_id": "3", "device_ip": "10.1.1.3", "rank_id": "3"}]}]}
                """));
    }

    @Test
    void superPodsListTheirServers() throws IOException {
        Gang.Builder gang = gang("7 7 3", true).toBuilder();
        gang.getNodesBuilder(1).clearAddress();
        JsonNode table = table(gang.build());
        assertThat(table.path("version").asText()).isEqualTo("1.2");
        assertThat(table.at("/server_list/2/device/1/super_device_id").asText()).isEqualTo("203");
        assertThat(table.path("super_pod_list")).isEqualTo(JSON.readTree("""
                [{"super_pod_id": "7", "server_list": [{"server_id": "n0"}, {"server_id": "n1"}]},
                 {"super_pod_id": "3", "server_list": [{"server_id": "n2"}]}]
                """));
    }

    @ParameterizedTest
    @CsvSource({
        "-, false, true",
        "- -, false, false",
        "7 7, false, true",
        "7 3, false, false",
        "7 -, true, true",
        "7 3 7, true, false"
    })
    void thereIsNoTableThatHcclWouldRefuse(String pods, boolean addressed, boolean written) {
        assertThat(RankTable.of(gang(pods, addressed)).isPresent()).isEqualTo(written);
    }

    @Test
    void aJobsOwnTableIsNotShadowedByAnotherVariable() {
        DesiredTask.Builder task = DesiredTask.newBuilder().setGang(gang("7 7", true));
        task.getGroupBuilder().addEnvBuilder().setName("RANK_TABLE_FILE").setValue("/mine.json");
        assertThat(HostFiles.in(work, Path.of("launcher")).rankTableVariables(task.build()))
                .containsOnlyKeys("SURESTATE_RANK_TABLE");
    }

    @Test
    void aReplicaOfAServiceIsNotTakenForOneWorld() {
        DesiredTask.Builder task = DesiredTask.newBuilder()
                .setGang(gang("7 7", true).toBuilder().setTasks(2))
                .setDrains(true);
        task.getGroupBuilder().setCount(2).addCommand("./serve.sh");

        assertThat(HostFiles.in(work, Path.of("launcher")).rankTableVariables(task.build()))
                .containsOnlyKeys("SURESTATE_RANK_TABLE", "RANKTABLEFILE");
    }

    /** The gang has four NPUs. */
    @ParameterizedTest
    @CsvSource({
        "4, 4, python train.py, A=b, true",
        "2, 2, vllm serve, A=b, false",
        "4, 2, prefill, PET_NPROC_PER_NODE=2, false",
        "5, 4, worker, A=b, false",
        "2, 2, torchrun, PET_NPROC_PER_NODE=2, true",
        "2, 2, torchrun, PET_NPROC_PER_NODE=1, false",
        "2, 2, mindie, SSCTL_RANK_TABLE=1, true",
        "2, 2, sh -c cat<$RANK_TABLE_FILE, A=b, true",
        "2, 2, surestate-batch tasks=4 -- script, A=b, true",
        "2, 2, ./launch.sh, A=b, true",
        "2, 2, surestate-batch tasks=2 -- ./launch.sh, A=b, true",
        "4, 4, python train.py, SSCTL_RANK_TABLE=0, false",
        "2, 2, surestate-batch tasks=2 -- ray start --head, A=b, false"
    })
    void hcclGetsTheTableUnlessTheGangIsSeveralWorlds(int tasks, int ofGroup, String command, String env, boolean set) {
        DesiredTask.Builder task =
                DesiredTask.newBuilder().setGang(gang("7 7", true).toBuilder().setTasks(tasks));
        String[] variable = env.split("=", 2);
        task.getGroupBuilder()
                .setCount(ofGroup)
                .addAllCommand(List.of(command.split(" ", -1)))
                .addEnvBuilder()
                .setName(variable[0])
                .setValue(variable[1]);
        Map<String, String> variables = HostFiles.in(work, Path.of("launcher")).rankTableVariables(task.build());
        assertThat(variables).containsKeys("SURESTATE_RANK_TABLE", "RANKTABLEFILE");
        assertThat(variables.containsKey("RANK_TABLE_FILE")).isEqualTo(set);
    }
}
