import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** Makes the calls while Spring's own Netty serves HTTP. */
@EnableAutoConfiguration
public class InSpring {
    public static void main(String[] args) throws Exception {
        try (var context = SpringApplication.run(InSpring.class, "--server.address=127.0.0.1", "--server.port=0")) {
            Calls.main(args);
        }
    }
}
