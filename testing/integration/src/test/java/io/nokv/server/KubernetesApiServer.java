package io.nokv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.tls.Certificates;
import io.nokv.testing.Await;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A Kubernetes API server and its etcd, on loopback ports. There is no kubelet and no controller, so objects are validated and stored, but no pod runs.
 * Its {@link #url} is also the issuer of its service account tokens.
 */
public final class KubernetesApiServer implements AutoCloseable {
    private final Path directory;
    private final int port = HeldPorts.reserve();
    private final String etcdUrl = "http://127.0.0.1:" + HeldPorts.reserve();
    private final List<Path> signingKeys = new ArrayList<>();
    private @Nullable Process etcd;
    private @Nullable Process apiServer;

    private KubernetesApiServer(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
    }

    /** Starts both processes with their files in {@code directory}, and waits until the API is ready. */
    public static KubernetesApiServer start(Path directory) throws Exception {
        Tools.require("kube-apiserver", Files.isExecutable(program("kube-apiserver")));
        KubernetesApiServer server = new KubernetesApiServer(directory);
        try {
            server.writeCredentials();
            server.startEtcd();
            server.restartWithNewSigningKey();
            return server;
        } catch (Exception | Error e) {
            server.close();
            throw e;
        }
    }

    /** Returns a program of the same installation, such as {@code helm}. */
    public static Path program(String name) {
        return Programs.installed("kubernetes/bin/" + name);
    }

    private void writeCredentials() throws IOException {
        String token = UUID.randomUUID().toString();
        Files.writeString(directory.resolve("users.csv"), token + ",admin,admin,system:masters\n");
        Files.writeString(directory.resolve("kubeconfig"), """
                apiVersion: v1
                kind: Config
                clusters: [{name: test, cluster: {server: "%s", certificate-authority: "%s"}}]
                users: [{name: admin, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: admin}}]
                current-context: test
                """.formatted(url(), authorityFile(), token));
    }

    private void startEtcd() throws IOException {
        String peerUrl = "http://127.0.0.1:" + HeldPorts.reserve();
        etcd = launch("etcd", List.of("--data-dir=" + directory.resolve("etcd"), "--unsafe-no-fsync",
                "--listen-client-urls=" + etcdUrl, "--advertise-client-urls=" + etcdUrl,
                "--listen-peer-urls=" + peerUrl, "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=default=" + peerUrl));
    }

    /** Starts the API server again. It signs with a new key, and still publishes the earlier ones. */
    public void restartWithNewSigningKey() throws Exception {
        kill(apiServer);
        byte[] key = KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate().getEncoded();
        signingKeys.add(Files.writeString(directory.resolve("signing-" + signingKeys.size() + ".key"),
                "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key)
                        + "\n-----END PRIVATE KEY-----\n"));
        List<String> arguments = new ArrayList<>(List.of("--etcd-servers=" + etcdUrl, "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--secure-port=" + port,
                "--tls-cert-file=" + Certificates.file("server.crt"),
                "--tls-private-key-file=" + Certificates.file("server.key"),
                "--token-auth-file=" + directory.resolve("users.csv"), "--authorization-mode=RBAC",
                "--service-cluster-ip-range=10.0.0.0/24", "--service-account-issuer=" + url(),
                "--service-account-jwks-uri=" + url() + "/openid/v1/jwks",
                "--service-account-signing-key-file=" + signingKeys.getLast()));
        signingKeys.forEach(file -> arguments.add("--service-account-key-file=" + file));
        Process started = launch("kube-apiserver", arguments);
        apiServer = started;
        Await.until("the Kubernetes API server is ready", () -> {
            if (!started.isAlive()) {
                throw new AssertionError(Files.readString(directory.resolve("kube-apiserver.log")));
            }
            return Files.readString(directory.resolve("kube-apiserver.log")).contains("Serving securely")
                    && run("kubectl", "get", "--raw", "/readyz").code() == 0;
        });
    }

    private Process launch(String name, List<String> arguments) throws IOException {
        ProcessBuilder command = new ProcessBuilder(program(name).toString()).directory(directory.toFile())
                .redirectErrorStream(true).redirectOutput(directory.resolve(name + ".log").toFile());
        command.command().addAll(arguments);
        Process started = command.start();
        Runtime.getRuntime().addShutdownHook(new Thread(started::destroyForcibly));
        return started;
    }

    public String url() {
        return "https://localhost:" + port;
    }

    /** Returns the CA certificate that verifies the API server. */
    public Path authorityFile() {
        return Certificates.file("ca.crt");
    }

    /** Runs {@code kubectl} or {@code helm} as the administrator of this server, in the root of the source tree. */
    public Programs.Ended run(String name, String... arguments) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of(program(name).toString()));
        command.addAll(List.of(arguments));
        return Programs.run(
                Map.of("KUBECONFIG", directory.resolve("kubeconfig").toString(), "HOME", directory.toString()),
                command.toArray(String[]::new));
    }

    /** Runs {@code kubectl}, which must succeed, and returns its output. */
    public String kubectl(String... arguments) throws InterruptedException {
        Programs.Ended ended = run("kubectl", arguments);
        assertEquals(0, ended.code(), ended.out());
        return ended.out().strip();
    }

    /** Returns a new token of an existing service account, like the one that the kubelet projects into a pod. */
    public String token(String namespace, String serviceAccount, String audience) throws InterruptedException {
        return kubectl("create", "token", serviceAccount, "--namespace", namespace, "--audience", audience);
    }

    private static void kill(@Nullable Process process) {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    @Override
    public void close() {
        kill(apiServer);
        kill(etcd);
    }
}
