package io.nokv.server.cli.team;

import com.google.common.net.InetAddresses;
import com.google.common.net.InternetDomainName;
import io.nokv.server.project.PrivateFiles;
import io.nokv.server.project.ProjectSecrets;
import io.nokv.server.tls.CertificateFiles;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;
import org.bouncycastle.util.io.pem.PemWriter;

/** The certificate authority (CA) of a project. It never replaces a key, so a renewal changes one file and keeps the fingerprint. */
final class ProjectAuthority {
    private static final Duration AUTHORITY_LIFETIME = Duration.ofDays(20 * 365);
    private static final Duration SERVER_LIFETIME = Duration.ofDays(2 * 365);
    private static final Duration CLOCK_SKEW = Duration.ofDays(1);
    /** A common name logs in as the user of that name. No user has a name with a space. */
    private static final X500Principal SERVER = new X500Principal("CN=NoKV server");

    private final ProjectSecrets files;

    ProjectAuthority(ProjectSecrets files) {
        this.files = files;
    }

    static boolean isValidHost(String host) {
        return InetAddresses.isInetAddress(host)
                ? !host.contains("%") && !InetAddresses.forString(host).isAnyLocalAddress()
                : host.matches("[A-Za-z0-9.-]*[A-Za-z0-9]") && InternetDomainName.isValid(host);
    }

    /** Issues the server's certificate for its present hosts and for further ones. Creates the CA if there is none. */
    void issue(List<String> added) throws IOException {
        boolean isRenewal = Files.exists(files.certificate());
        Set<GeneralName> hosts = new LinkedHashSet<>();
        Stream.of(isRenewal ? CertificateFiles.hosts(first(files.certificate())) : List.<String>of(), added,
                List.of("localhost", "127.0.0.1")).flatMap(List::stream)
                .forEach(host -> hosts.add(new GeneralName(
                        InetAddresses.isInetAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName,
                        host.toLowerCase(Locale.ROOT))));
        try {
            if (!isRenewal && !Files.exists(files.authority())) {
                createAuthority();
            }
            X509Certificate authority = first(files.authority());
            PrivateKey signer = readAuthorityKey();
            PublicKey key = isRenewal && Files.exists(files.key())
                    ? first(files.certificate()).getPublicKey()
                    : createKey(files.key()).getPublic();
            X509Certificate server = sign(template(authority.getSubjectX500Principal(), SERVER, key, SERVER_LIFETIME)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    // The nodes of a cluster are each other's clients.
                    .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(
                            new KeyPurposeId[]{KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}))
                    .addExtension(Extension.authorityKeyIdentifier, false,
                            new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(authority.getPublicKey()))
                    .addExtension(Extension.subjectAlternativeName, false,
                            new GeneralNames(hosts.toArray(GeneralName[]::new))),
                    signer);
            if (!CertificateFiles.isSignedBy(server, authority)) {
                throw new IOException(files.authorityKey() + " does not match " + files.authority());
            }
            // The chain includes the CA, because nokv login takes it from the handshake.
            PrivateFiles.write(files.certificate(), CertificateFiles.pem(List.of(server, authority)));
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IOException("cannot issue a certificate: " + e.getMessage(), e);
        }
    }

    private void createAuthority() throws IOException, GeneralSecurityException, OperatorCreationException {
        KeyPair keys = createKey(files.authorityKey());
        X500Principal name = new X500Principal("CN=NoKV authority " + UUID.randomUUID());
        X509Certificate authority = sign(template(name, name, keys.getPublic(), AUTHORITY_LIFETIME)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign)),
                keys.getPrivate());
        PrivateFiles.write(files.authority(), CertificateFiles.pem(List.of(authority)));
    }

    private PrivateKey readAuthorityKey() throws IOException, GeneralSecurityException {
        try (PemReader in = new PemReader(Files.newBufferedReader(files.authorityKey()))) {
            PemObject key = in.readPemObject();
            if (key == null) {
                throw new IOException(files.authorityKey() + " has no key in PEM format; restore it from a copy");
            }
            return KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key.getContent()));
        } catch (NoSuchFileException e) {
            throw new IOException(files.authorityKey() + " is missing; run the command on the machine that has it", e);
        }
    }

    private static X509Certificate first(Path file) {
        return CertificateFiles.read(file).getFirst();
    }

    private static KeyPair createKey(Path file) throws IOException, GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        KeyPair keys = generator.generateKeyPair();
        StringWriter text = new StringWriter();
        try (PemWriter pem = new PemWriter(text)) {
            pem.writeObject(new PemObject("PRIVATE KEY", keys.getPrivate().getEncoded()));
        }
        PrivateFiles.write(file, text.toString());
        return keys;
    }

    private static X509v3CertificateBuilder template(X500Principal issuer, X500Principal subject, PublicKey key,
            Duration lifetime) throws IOException, GeneralSecurityException {
        Instant now = Instant.now();
        return new JcaX509v3CertificateBuilder(issuer, new BigInteger(128, new SecureRandom()).setBit(128),
                Date.from(now.minus(CLOCK_SKEW)), Date.from(now.plus(lifetime)), subject, key).addExtension(
                        Extension.subjectKeyIdentifier, false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    }

    private static X509Certificate sign(X509v3CertificateBuilder certificate, PrivateKey key)
            throws GeneralSecurityException, OperatorCreationException {
        return new JcaX509CertificateConverter()
                .getCertificate(certificate.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
    }
}
