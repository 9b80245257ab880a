package io.surestate.testkit.attestation;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.surestate.api.Tees;
import io.surestate.api.v1.AttestationEvidence;
import io.surestate.api.v1.AttestationPolicy;
import io.surestate.api.v1.SnpTcb;
import io.surestate.api.v1.Tee;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECPoint;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.Date;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.BigIntegers;

/** A vendor and one of its platforms, which sign synthetic evidence in the real formats. Immutable. */
public final class TestAuthority {
    public static final int AUTHORITY = 2;
    public static final int PLATFORM = 3;
    public static final int TCB_SIGNER = 4;

    private static final int ROOT = 1;
    private static final String AMD = "1.3.6.1.4.1.3704.1.";
    private static final String SGX = "1.2.840.113741.1.13.1";
    /** Of every component of the platform. */
    private static final int SVN = 5;

    private final Tee tee;
    private final Instant issued;
    private final KeyPair root = key(256);
    private final KeyPair authority = key(256);
    private final KeyPair tcbSigner = key(256);
    private final KeyPair attestationKey = key(256);
    private final KeyPair platform;
    private final String rootPem;
    private final String authorityPem;
    private final String signerPem;
    private final byte[] platformDer;

    /** @param issued the start of certificates that last a year, and of collateral that lasts 30 days */
    public TestAuthority(Tee tee, Instant issued) {
        this(tee, issued, filled(64, 7));
    }

    /** @param hardwareId the value of that extension in a VCEK; the chip's id is 64 bytes of 7 */
    TestAuthority(Tee tee, Instant issued, byte[] hardwareId) {
        this.tee = tee;
        this.issued = issued.truncatedTo(ChronoUnit.SECONDS);
        platform = key(tee == Tee.TEE_SEV_SNP ? 384 : 256);
        rootPem = pem("CERTIFICATE", certificate(ROOT, root, ROOT, root, Map.of()));
        authorityPem = pem("CERTIFICATE", certificate(AUTHORITY, authority, ROOT, root, Map.of()));
        signerPem = pem("CERTIFICATE", certificate(TCB_SIGNER, tcbSigner, ROOT, root, Map.of()));
        platformDer = certificate(PLATFORM, platform, AUTHORITY, authority, extensions(hardwareId));
    }

    /** Of all its guests, unless they are edited. */
    public String measurement() {
        return "ab".repeat(tee == Tee.TEE_SGX ? 32 : 48);
    }

    /** Accepts its evidence. */
    public AttestationPolicy.Builder policy() {
        AttestationPolicy.Builder policy = AttestationPolicy.newBuilder()
                .setName("test")
                .setTee(tee)
                .setRoots(rootPem)
                .addMeasurements(measurement())
                .setValidityMillis(3_600_000)
                .addCollateral(crl(0));
        return tee == Tee.TEE_SEV_SNP
                ? policy.setMinTcb(SnpTcb.newBuilder().setSnp(SVN)).addCollateral(authorityPem)
                : policy.addCollateral(signerPem)
                        .addCollateral(tcbInfo(1, SVN))
                        .addCollateral(qeIdentity(1, text -> text));
    }

    public AttestationEvidence.Builder evidence(byte[] reportData) {
        return evidence(reportData, body -> {});
    }

    /** Signs evidence; {@code edit} first changes the report, or the quote's body. */
    public AttestationEvidence.Builder evidence(byte[] reportData, Consumer<ByteBuffer> edit) {
        byte[] measurement = HexFormat.of().parseHex(measurement());
        AttestationEvidence.Builder evidence = AttestationEvidence.newBuilder().setTee(tee);
        if (tee != Tee.TEE_SEV_SNP) {
            ByteBuffer body = tee == Tee.TEE_SGX
                    ? buffer(384).put(64, measurement).put(320, reportData)
                    : buffer(584).put(0, filled(16, SVN)).put(136, measurement).put(520, reportData);
            edit.accept(body);
            return evidence.setReport(quote(bytes(body)));
        }
        ByteBuffer report = buffer(0x4A0)
                .putInt(0, 3)
                .putInt(8, 0x30000)
                .putInt(0x34, 1)
                .put(0x50, reportData)
                .put(0x90, measurement)
                .put(0x186, (byte) SVN)
                .put(0x1A0, filled(64, 7));
        edit.accept(report);
        byte[] signature = sign(platform, Arrays.copyOf(bytes(report), 0x2A0));
        for (int i = 0; i < 48; i++) {
            report.put(0x2A0 + i, signature[47 - i]).put(0x2A0 + 72 + i, signature[95 - i]);
        }
        ByteBuffer table = buffer(48 + platformDer.length)
                .put(filled(16, 1))
                .putInt(48)
                .putInt(platformDer.length)
                .put(48, platformDer);
        return evidence.setReport(ByteString.copyFrom(bytes(report)))
                .setCertificateTable(ByteString.copyFrom(bytes(table)));
    }

    /** Of version 3 for SGX, and 4 for TDX. */
    private ByteString quote(byte[] body) {
        boolean tdx = tee == Tee.TEE_TDX;
        byte[] signed = buffer(48 + body.length)
                .putShort((short) (tdx ? 4 : 3))
                .putShort((short) 2)
                .putInt(tdx ? 0x81 : 0)
                .put(12, HexFormat.of().parseHex("939a7233f79c4ca9940a0db3957f0607"))
                .put(48, body)
                .array();
        ECPoint point = ((ECPublicKey) attestationKey.getPublic()).getW();
        byte[] key = buffer(64)
                .put(BigIntegers.asUnsignedByteArray(32, point.getAffineX()))
                .put(BigIntegers.asUnsignedByteArray(32, point.getAffineY()))
                .array();
        byte[] qeReport = buffer(384)
                .put(128, filled(32, 0xcd))
                .putShort(256, (short) 1)
                .putShort(258, (short) SVN)
                .put(320, Hashing.sha256().hashBytes(key).asBytes())
                .array();
        byte[] chain = (pem("CERTIFICATE", platformDer) + authorityPem + rootPem).getBytes(StandardCharsets.US_ASCII);
        int qeBytes = 384 + 64 + 2 + 6 + chain.length;
        int proofBytes = 128 + (tdx ? 6 : 0) + qeBytes;
        ByteBuffer quote = buffer(signed.length + 4 + proofBytes)
                .put(signed)
                .putInt(proofBytes)
                .put(sign(attestationKey, signed))
                .put(key);
        if (tdx) {
            quote.putShort((short) 6).putInt(qeBytes);
        }
        quote.put(qeReport)
                .put(sign(platform, qeReport))
                .putShort((short) 0)
                .putShort((short) 5)
                .putInt(chain.length)
                .put(chain);
        return ByteString.copyFrom(bytes(quote));
    }

    /** In which platforms from this version are up to date, and those from version 1 out of date. The same goes for TDX modules. */
    public String tcbInfo(int evaluation, int upToDate) {
        String module = "\"mrsigner\":\"" + "00".repeat(48)
                + "\",\"attributes\":\"0000000000000000\",\"attributesMask\":\"FFFFFFFFFFFFFFFF\"";
        String members =
                "\"id\":\"%s\",\"version\":3,\"fmspc\":\"0A0A0A0A0A0A\",\"pceId\":\"0000\",\"tdxModule\":{%s},\"tdxModuleIdentities\":[{\"id\":\"TDX_05\",%s,%s}],%s"
                        .formatted(Tees.name(tee), module, module, levels(upToDate), levels(upToDate));
        return document("tcbInfo", evaluation, members);
    }

    public String qeIdentity(int evaluation, UnaryOperator<String> edit) {
        String members =
                "\"id\":\"%s\",\"version\":2,\"miscselect\":\"00000000\",\"miscselectMask\":\"FFFFFFFF\",\"attributes\":\"%s\",\"attributesMask\":\"%s\",\"mrsigner\":\"%s\",\"isvprodid\":1,%s"
                        .formatted(
                                tee == Tee.TEE_TDX ? "TD_QE" : "QE",
                                "00".repeat(16),
                                "FF".repeat(16),
                                "CD".repeat(32),
                                levels(SVN));
        return document("enclaveIdentity", evaluation, edit.apply(members));
    }

    private static String levels(int upToDate) {
        return "\"tcbLevels\":[" + level(upToDate, "UpToDate") + "," + level(1, "OutOfDate") + "]";
    }

    private static String level(int svn, String status) {
        String components = String.join(",", Collections.nCopies(16, "{\"svn\":" + svn + "}"));
        return "{\"tcb\":{\"isvsvn\":%d,\"pcesvn\":%d,\"sgxtcbcomponents\":[%s],\"tdxtcbcomponents\":[%s]},\"tcbStatus\":\"%s\"}"
                .formatted(svn, svn, components, components, status);
    }

    private String document(String name, int evaluation, String members) {
        String body = "{%s,\"tcbEvaluationDataNumber\":%d,\"issueDate\":\"%s\",\"nextUpdate\":\"%s\"}"
                .formatted(members, evaluation, issued, issued.plus(Duration.ofDays(30)));
        return "{\"%s\":%s,\"signature\":\"%s\"}"
                .formatted(
                        name, body, HexFormat.of().formatHex(sign(tcbSigner, body.getBytes(StandardCharsets.UTF_8))));
    }

    /** The lists of the root and of the intermediate, with the certificate of this serial number on them. */
    public String crl(int revoked) {
        return crl(ROOT, root, revoked) + crl(AUTHORITY, authority, revoked);
    }

    private String crl(int issuer, KeyPair key, int revoked) {
        X509v2CRLBuilder crl = new X509v2CRLBuilder(name(issuer), Date.from(issued))
                .setNextUpdate(Date.from(issued.plus(Duration.ofDays(30))));
        crl.addCRLEntry(BigInteger.valueOf(revoked), Date.from(issued), 0);
        try {
            return pem("X509 CRL", crl.build(signer(key)).getEncoded());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Map<String, byte[]> extensions(byte[] hardwareId) {
        try {
            if (tee == Tee.TEE_SEV_SNP) {
                return Map.of(AMD + "3.3", new ASN1Integer(SVN).getEncoded(), AMD + "4", hardwareId);
            }
            ASN1Encodable[] tcb = IntStream.rangeClosed(1, 17)
                    .mapToObj(i -> pair(".2." + i, new ASN1Integer(SVN)))
                    .toArray(ASN1Encodable[]::new);
            ASN1Encodable[] members = {
                pair(".2", new DERSequence(tcb)),
                pair(".3", new DEROctetString(new byte[2])),
                pair(".4", new DEROctetString(filled(6, 10)))
            };
            return Map.of(SGX, new DERSequence(members).getEncoded());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ASN1Encodable pair(String arcs, ASN1Encodable value) {
        return new DERSequence(new ASN1Encodable[] {new ASN1ObjectIdentifier(SGX + arcs), value});
    }

    private byte[] certificate(int serial, KeyPair key, int issuer, KeyPair issuerKey, Map<String, byte[]> extensions) {
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                name(issuer),
                BigInteger.valueOf(serial),
                Date.from(issued),
                Date.from(issued.plus(Duration.ofDays(365))),
                name(serial),
                key.getPublic());
        try {
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(serial <= AUTHORITY));
            for (Map.Entry<String, byte[]> extension : extensions.entrySet()) {
                builder.addExtension(new ASN1ObjectIdentifier(extension.getKey()), false, extension.getValue());
            }
            return builder.build(signer(issuerKey)).getEncoded();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static X500Name name(int serial) {
        return new X500Name("CN=test-" + serial);
    }

    private static ContentSigner signer(KeyPair key) {
        try {
            return new JcaContentSignerBuilder("SHA256withECDSA").build(key.getPrivate());
        } catch (OperatorCreationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] sign(KeyPair key, byte[] content) {
        try {
            int bits = ((ECPublicKey) key.getPublic()).getParams().getOrder().bitLength();
            Signature signature = Signature.getInstance("SHA" + bits + "withECDSAinP1363Format");
            signature.initSign(key.getPrivate());
            signature.update(content);
            return signature.sign();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static KeyPair key(int bits) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(bits);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der) + "\n-----END " + label + "-----\n";
    }

    private static ByteBuffer buffer(int size) {
        return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static byte[] filled(int size, int value) {
        byte[] bytes = new byte[size];
        Arrays.fill(bytes, (byte) value);
        return bytes;
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] all = new byte[buffer.capacity()];
        buffer.get(0, all);
        return all;
    }
}
