package io.surestate.cli.job.follow;

import io.surestate.api.Words;
import io.surestate.api.v1.FetchFilesRequest;
import io.surestate.api.v1.FetchFilesResponse;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.Task;
import io.surestate.client.AnswerStream;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.follow.JobReader;
import io.surestate.command.follow.StreamTimeout;
import io.surestate.command.follow.TaskSelector;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Enumeration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Copies files out of the directories of a job's tasks ({@code ssctl job fetch}). */
@Command(
        description = "Copy files from the directories of a job's tasks, while it runs or afterwards.",
        footer = {
            "",
            "With several tasks, each gets a subdirectory GROUP-INDEX. Links are skipped.",
            "",
            "Examples:",
            "  ssctl job fetch train                        everything, into ./train",
            "  ssctl job fetch train/main/0 out/model.pt    one file, as ./model.pt"
        })
public final class JobFetch extends ClusterCommand {
    @Parameters(
            index = "0",
            paramLabel = "JOB[/GROUP/INDEX]",
            description = "Job name, uid or number, optionally with a task.")
    private String job = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PATH",
            description = "File or directory, relative to the task's directory. Default: all of it.")
    private String path = "";

    @Option(
            names = "--to",
            paramLabel = "DIR",
            description = "Destination. Default: the current directory with PATH, else one named after the job.")
    private String to = "";

    @Option(names = "--attempt", paramLabel = "N", description = "Attempt number. Default: the latest.")
    private int attempt;

    @Option(names = "--overwrite", description = "Replace existing files.")
    private boolean overwrite;

    public JobFetch(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        TaskSelector choice = new TaskSelector(job, "", -1, attempt, List.of()).parsed();
        GetJobResponse reply = new JobReader(context, session).get(choice.job());
        String usual = path.isEmpty() ? reply.getJob().getName() : ".";
        Path destination = Path.of(to.isEmpty() ? usual : to);
        ArchiveExtractor extractor = new ArchiveExtractor(
                destination, overwrite, warning -> context.err().println("ssctl: " + warning));
        List<Task> tasks = choice.of(reply);
        for (Task task : tasks) {
            if (attempt != 0 || tasks.size() == 1 || !task.getNode().isEmpty()) {
                fetch(session, task, extractor, tasks.size() == 1 ? "" : task.getGroup() + "-" + task.getIndex());
            }
        }
        if (extractor.files() == 0) {
            throw nothingFound(reply.getJob());
        }
        context.out().println(Words.counted(extractor.files(), "file") + " copied to " + destination);
        return ExitCode.DONE;
    }

    private void fetch(Session session, Task task, ArchiveExtractor extractor, String prefix) {
        FetchFilesRequest request = FetchFilesRequest.newBuilder()
                .setTenant(session.tenant())
                .setJob(task.getJobUid())
                .setGroup(task.getGroup())
                .setIndex(task.getIndex())
                .setAttempt(attempt)
                .setPath(path)
                .build();
        String what = "files of " + task.getGroup() + "/" + task.getIndex();
        try (AnswerStream<FetchFilesResponse> answers = session.stream(JobsGrpc.getFetchFilesMethod(), request)) {
            extractor.extract(new SequenceInputStream(chunks(session, answers, what)), prefix);
        } catch (IOException e) {
            throw CliException.refused("NOT_COPIED: " + what + ": " + e.getMessage()
                    + (e instanceof AccessDeniedException ? ": permission denied" : ""));
        }
    }

    @SuppressWarnings("JdkObsolete") // SequenceInputStream takes no Iterator.
    private Enumeration<InputStream> chunks(Session session, AnswerStream<FetchFilesResponse> answers, String what) {
        return new Enumeration<>() {
            @Override
            public boolean hasMoreElements() {
                try {
                    return StreamTimeout.hasNext(
                            session,
                            answers,
                            Optional.of(() ->
                                    context.err().println("ssctl: " + what + ": waiting for its node to answer")));
                } catch (TimeoutException silent) {
                    throw StreamTimeout.noAnswer(session, what);
                }
            }

            @Override
            public InputStream nextElement() {
                return answers.next().getData().newInput();
            }
        };
    }

    private CliException nothingFound(Job found) {
        String elsewhere = found.getSpec().getGroupsList().stream()
                .flatMap(group -> Stream.of(group.getWorkingDir(), group.getSubmitDir()))
                .filter(directory -> !directory.isEmpty())
                .findFirst()
                .map(directory -> "; look in its working directory " + directory)
                .orElse("");
        return CliException.refused("NOT_FOUND: " + (path.isEmpty() ? "no files" : path + ": no such file")
                + " in the task directories of " + found.getName() + elsewhere);
    }
}
