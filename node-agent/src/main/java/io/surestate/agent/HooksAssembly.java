package io.surestate.agent;

import static io.surestate.agent.AgentConfig.set;

import io.surestate.agent.core.NodeHealthService;
import io.surestate.agent.hooks.AttachJournal;
import io.surestate.agent.hooks.AttachStage;
import io.surestate.agent.hooks.HealthChecks;
import io.surestate.agent.hooks.HookHost;
import io.surestate.agent.hooks.JobFacts;
import io.surestate.agent.hooks.JobScripts;
import io.surestate.agent.hooks.NodeHooks;
import io.surestate.agent.hooks.PoolScripts;
import io.surestate.agent.hooks.Repairs;
import io.surestate.agent.host.Account;
import io.surestate.agent.host.AccountLookups;
import io.surestate.agent.host.AccountMapping;
import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.NodeAccounts;
import io.surestate.api.v1.DesiredTask;
import io.surestate.daemon.Hook;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires a node's hooks.
 *
 * @param prolog empty = the node has no hooks
 * @param attach follows its journal even without hooks
 */
record HooksAssembly(Optional<TaskStage> prolog, AttachStage attach, NodeHealthService health) {
    private static final Logger LOG = LoggerFactory.getLogger(HooksAssembly.class);
    /** Prologs and epilogs that run at one time; further ones wait. */
    private static final int JOB_HOOKS_MAX = 16;

    static HooksAssembly of(
            AgentContext agent, AttachJournal attached, DriverSettings settings, MonitoringAssembly node)
            throws IOException {
        HooksConfig config = set(agent.config().hooks());
        String nodeName = set(agent.config().nodeName());
        Path directory = agent.data("hooks");
        Map<String, String> environment =
                config.equals(HooksConfig.NONE) ? Map.of() : publishAccounts(settings, agent.data("accounts"));
        JobFacts facts = new JobFacts(
                node::spec,
                new AccountLookups<>(
                        task -> account(settings, task).map(own -> own.withRequestedGroup(task.getGroup())),
                        agent.threads().commands()));
        AttachStage attach = new AttachStage(
                new PoolScripts(
                        new HookHost(
                                nodeName,
                                settings.bootId(),
                                attached.root(),
                                AgentThreads.hooks("pool-hooks", JOB_HOOKS_MAX),
                                environment),
                        hook(config.attach())
                                .flatMap(first ->
                                        hook(config.detach()).map(second -> new PoolScripts.Hooks(first, second))),
                        facts),
                node.devices()::replaceCondition);
        if (config.equals(HooksConfig.NONE)) {
            // Hooks that are configured later must not take up jobs that ended long ago.
            DurableFiles.removeTree(directory);
            return new HooksAssembly(Optional.empty(), attach, NodeHealthService.NONE);
        }
        List<HealthChecks.Check> checks = set(config.checks()).stream()
                .map(check -> new HealthChecks.Check(
                        set(check.name()),
                        hook(check.program(), check.timeout()),
                        set(check.interval()),
                        set(check.drain())))
                .toList();
        HookHost health = new HookHost(
                nodeName, settings.bootId(), directory, AgentThreads.hooks("health", checks.size() + 1), environment);
        HookHost jobs = new HookHost(
                nodeName, settings.bootId(), directory, AgentThreads.hooks("job-hooks", JOB_HOOKS_MAX), environment);
        HooksConfig.Repair repair = config.repair();
        NodeHooks hooks = new NodeHooks(
                new HealthChecks(health, checks),
                repair == null
                        ? Optional.empty()
                        : Optional.of(new Repairs(
                                health,
                                new Repairs.Settings(
                                        hook(repair.program(), repair.timeout()),
                                        set(repair.attempts()),
                                        set(repair.reboots())))),
                new JobScripts(jobs, hook(config.prolog()), hook(config.epilog()), facts));
        return new HooksAssembly(Optional.of(hooks.stage()), attach, hooks);
    }

    /** Returns the variable that names the file. Hooks must also run on a full disk, where the file of the previous agent stays. */
    private static Map<String, String> publishAccounts(DriverSettings settings, Path file) {
        AccountMapping mapping = settings.sandbox().accounts();
        NodeAccounts accounts = new NodeAccounts(
                mapping.byPrincipal(),
                mapping.byTenant(),
                settings.accounts().of("").orElse(System.getProperty("user.name")));
        try {
            DurableFiles.replace(file, accounts.format().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn("Account mapping {} not written: {}", file, e.toString());
        }
        return Map.of(NodeAccounts.VARIABLE, file.toAbsolutePath().toString());
    }

    private static Optional<Hook> hook(HooksConfig.@Nullable JobHook config) {
        return Optional.ofNullable(config).map(given -> hook(given.program(), given.timeout()));
    }

    private static Hook hook(@Nullable String program, @Nullable Duration timeout) {
        return new Hook(Path.of(set(program)), set(timeout));
    }

    /** Only one that this node permits: a hook acts on it with the agent's rights. */
    private static Optional<Account> account(DriverSettings settings, DesiredTask task) {
        String requested = task.getGroup().getUser();
        try {
            if (!task.getPrincipal().isEmpty()) {
                return Optional.of(settings.sandbox().accounts().resolve(task));
            }
            settings.accounts().check(requested);
            return Account.find(settings.accounts().of(requested).orElse(System.getProperty("user.name")));
        } catch (IOException | IllegalArgumentException taskWillFail) {
            LOG.warn("Hooks of job {} get no SLURM_JOB_USER: {}", task.getJobName(), taskWillFail.getMessage());
            return Optional.empty();
        }
    }
}
