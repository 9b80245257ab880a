package io.surestate.api.slurm;

/**
 * Has the shell commands that run a batch script in a container. They take the script's text, the interpreter's words as one
 * argument, and the script's arguments.
 */
public final class ContainerScript {
    /** This file in the task's own directory holds the script. */
    public static final String FILE = ".surestate-script";

    private static final String LOCATE = "f=${SURESTATE_HOSTFILE%/*/*}/" + FILE;
    private static final String EXECUTE = " && i=$1 && shift && exec $i \"$f\" \"$@\"";

    /** Jobs store this, and the agent recognizes it, so it must not change. */
    public static final String STORE_AND_RUN = LOCATE + " && printf %s \"$0\" >\"$f\"" + EXECUTE;

    /** The agent runs this instead, after it has written the file. */
    public static final String RUN = LOCATE + EXECUTE;

    private ContainerScript() {}
}
