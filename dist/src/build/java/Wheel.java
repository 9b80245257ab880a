import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.rpc.Status;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.surestate.api.v1.SimulatorMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.LocalDateTime;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Packs the Python client as a wheel, so that the build needs no Python. The class path must have the module manifest. Arguments: repository,
 * version, output directory.
 */
public final class Wheel {
    private static final Pattern SERVICE = Pattern.compile("^service (\\w+)", Pattern.MULTILINE);

    private Wheel() {}

    public static void main(String[] args) throws IOException, NoSuchAlgorithmException, ReflectiveOperationException {
        Path repository = Path.of(args[0]);
        String version = args[1].replace("-SNAPSHOT", ".dev0");
        String info = "surestate-" + version + ".dist-info/";
        Map<String, byte[]> files = new LinkedHashMap<>();
        Path python = repository.resolve("client/src/main/python");
        try (Stream<Path> sources = Files.walk(python.resolve("surestate"))) {
            for (Path source : sources.filter(Wheel::isSource).sorted().toList()) {
                files.put(python.relativize(source).toString(), Files.readAllBytes(source));
            }
        }
        List<FileDescriptor> protos = protos(repository);
        files.put("surestate/scheduler/api.binpb", descriptors(protos));
        List<FileDescriptor> api = protos.stream()
                .filter(file -> file.getPackage().equals("surestate.api.v1"))
                .toList();
        Path stubs = repository.resolve("dist/src/build/python");
        files.put(
                "surestate/scheduler/messages.pyi",
                lines(Files.readString(stubs.resolve("messages.pyi")), MessageStubs.of(api)));
        files.put(
                "surestate/scheduler/_message.pyi",
                lines(Files.readString(stubs.resolve("_message.pyi")), MessageStubs.overloads(api)));
        files.put("surestate/_types.pyi", lines(Files.readString(stubs.resolve("_types.pyi")), JsonStubs.all()));
        files.put(info + "LICENSE", Files.readAllBytes(repository.resolve("LICENSE")));
        files.put(
                info + "METADATA",
                lines(
                        "Metadata-Version: 2.1",
                        "Name: surestate",
                        "Version: " + version,
                        "Summary: Client for Surestate's HTTP API, and a library for schedulers",
                        "Requires-Python: >=3.9",
                        "Provides-Extra: scheduler",
                        "Requires-Dist: grpcio>=1.51; extra == \"scheduler\"",
                        "Requires-Dist: protobuf>=4.21; extra == \"scheduler\""));
        files.put(
                info + "WHEEL",
                lines("Wheel-Version: 1.0", "Generator: surestate", "Root-Is-Purelib: true", "Tag: py3-none-any"));
        files.put(info + "RECORD", lines(checksums(files) + info + "RECORD,,"));
        Path wheel = Files.createDirectories(Path.of(args[2])).resolve("surestate-" + version + "-py3-none-any.whl");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(wheel))) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                ZipEntry entry = new ZipEntry(file.getKey());
                // A fixed time keeps the build reproducible.
                entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
                zip.putNextEntry(entry);
                zip.write(file.getValue());
            }
        }
    }

    private static boolean isSource(Path file) {
        return file.toString().endsWith(".py") || file.endsWith("py.typed");
    }

    /** The files that have a service, the messages of the simulator and gRPC's status, each after its imports. */
    private static List<FileDescriptor> protos(Path repository) throws IOException, ReflectiveOperationException {
        Map<String, FileDescriptor> files = new LinkedHashMap<>();
        add(Status.getDescriptor().getFile(), files);
        add(SimulatorMessage.getDescriptor().getFile(), files);
        try (Stream<Path> protos = Files.list(repository.resolve("proto/src/main/protobuf/surestate/api/v1"))) {
            for (Path proto : protos.sorted().toList()) {
                Matcher service = SERVICE.matcher(Files.readString(proto));
                if (service.find()) {
                    ServiceDescriptor described =
                            (ServiceDescriptor) Class.forName("io.surestate.api.v1." + service.group(1) + "Grpc")
                                    .getMethod("getServiceDescriptor")
                                    .invoke(null);
                    add(((ProtoFileDescriptorSupplier) described.getSchemaDescriptor()).getFileDescriptor(), files);
                }
            }
        }
        // Python's own version of it must be used.
        files.remove("google/protobuf/descriptor.proto");
        return List.copyOf(files.values());
    }

    private static byte[] descriptors(List<FileDescriptor> protos) {
        return FileDescriptorSet.newBuilder()
                .addAllFile(protos.stream().map(FileDescriptor::toProto).toList())
                .build()
                .toByteArray();
    }

    private static void add(FileDescriptor file, Map<String, FileDescriptor> files) {
        if (!files.containsKey(file.getName())) {
            file.getDependencies().forEach(imported -> add(imported, files));
            files.put(file.getName(), file);
        }
    }

    private static String checksums(Map<String, byte[]> files) throws NoSuchAlgorithmException {
        MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
        StringBuilder text = new StringBuilder();
        files.forEach((name, bytes) -> text.append(
                name + ",sha256=" + Base64.getUrlEncoder().withoutPadding().encodeToString(sha256.digest(bytes)) + ","
                        + bytes.length + "\n"));
        return text.toString();
    }

    private static byte[] lines(String... lines) {
        return (String.join("\n", lines) + "\n").getBytes(UTF_8);
    }
}
