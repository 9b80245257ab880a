import javax.tools.ToolProvider;

/** Runs javac once for each file of arguments. All runs share this JVM, so Error Prone is loaded and optimized only once. */
public final class Javac {
    private Javac() {}

    public static void main(String[] files) {
        int status = 0;
        for (String file : files) {
            status |= ToolProvider.getSystemJavaCompiler().run(null, null, null, "@" + file);
        }
        System.exit(status);
    }
}
