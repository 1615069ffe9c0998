package io.nokv.server.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.server.KubernetesApiServer;
import io.nokv.server.Programs;
import io.nokv.server.process.ClassArchive;
import io.nokv.testing.Await;
import io.nokv.testing.Delays;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A stand-in for the kubelet and for DNS. It runs a pod template from the API server as a process with a loopback address and a hosts file of its own. It
 * changes only two things in commands and configuration: a mount path becomes a directory, and 0.0.0.0 becomes the pod's address.
 */
final class PodProcesses implements AutoCloseable {
    static final String HOOK = "nokv-scale-down";

    private static final String ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";
    private static final Pattern VARIABLE = Pattern.compile("\\$\\$|\\$\\((\\w+)\\)");

    /** A started pod. {@code ownHost} is the line that the kubelet adds to its hosts file. */
    record Pod(String name, String address, String ownHost, JsonNode container, Path home, Process process) {
        String log() throws IOException {
            return Files.readString(home.resolve("log"));
        }

        /** Sends SIGTERM, and waits for the exit. */
        void stop() {
            process.destroy();
            process.onExit().join();
        }
    }

    private final KubernetesApiServer api;
    private final String namespace;
    private final Path directory;
    private final List<Pod> pods = new ArrayList<>();
    private final Map<String, String> dns = new TreeMap<>();

    PodProcesses(KubernetesApiServer api, String namespace, Path directory) throws IOException {
        this.api = api;
        this.namespace = namespace;
        this.directory = directory;
        program("nokv", ClassArchive.nokv().shellLine("-Djdk.net.hosts.file=\"$HOME/hosts\" $NOKV_JAVA_OPTS"));
        program("getent", "exec grep \" $2\\$\" \"$HOME/hosts\"\n");
    }

    private void program(String name, String script) throws IOException {
        Path file = Files.createDirectories(directory.resolve("bin")).resolve(name);
        Files.setPosixFilePermissions(Files.writeString(file, "#!/bin/sh\n" + script),
                PosixFilePermissions.fromString("rwx------"));
    }

    /** Returns a loopback address that other test processes do not use. */
    static String address(int host) {
        long pid = ProcessHandle.current().pid();
        return "127." + (1 + pid / 250 % 250) + "." + pid % 250 + "." + host;
    }

    JsonNode get(String object) throws IOException, InterruptedException {
        return new ObjectMapper().readTree(api.kubectl("get", object, "--namespace", namespace, "--output", "json"));
    }

    /** Returns the directory of a volume claim. */
    Path claim(String name) throws IOException {
        return Files.createDirectories(directory.resolve("claims").resolve(name));
    }

    /** Runs the init containers of a workload's pod, and starts its container. */
    Pod start(String workload, String name, String address, String node) throws Exception {
        JsonNode owner = get(workload).get("spec");
        JsonNode spec = owner.at("/template/spec");
        JsonNode container = spec.at("/containers/0");
        Path home = Files.createDirectories(directory.resolve(pods.size() + "-" + name));
        Map<String, Path> volumes = new HashMap<>();
        for (JsonNode claim : owner.path("volumeClaimTemplates")) {
            volumes.put(claim.at("/metadata/name").asText(), claim(claim.at("/metadata/name").asText() + "-" + name));
        }
        for (JsonNode volume : spec.path("volumes")) {
            String volumeName = volume.get("name").asText();
            volumes.put(volumeName, volume.has("persistentVolumeClaim")
                    ? claim(volume.at("/persistentVolumeClaim/claimName").asText())
                    : Files.createDirectory(home.resolve(volumeName)));
        }
        String account = spec.path("serviceAccountName").asText();
        if (spec.path("automountServiceAccountToken").asBoolean(true)) {
            volumes.put(ACCOUNT, Files.createDirectory(home.resolve("account")));
            Files.writeString(home.resolve("account/token"), api.token(namespace, account, api.url()));
            Files.copy(api.authorityFile(), home.resolve("account/ca.crt"));
        }
        for (JsonNode volume : spec.path("volumes")) {
            fill(volumes.get(volume.get("name").asText()), volume, account, translation(container, volumes, address));
        }
        String ownHost = owner.has("serviceName")
                ? address + " " + name + "." + owner.get("serviceName").asText() + "." + namespace
                        + ".svc.cluster.local\n"
                : "";
        writeHosts(home, ownHost);
        Map<String, String> fields = Map.of("metadata.name", name, "spec.nodeName", node);
        for (JsonNode init : spec.path("initContainers")) {
            int code = launch(init, home, fields, translation(init, volumes, address)).waitFor();
            assertEquals(0, code, Files.readString(home.resolve("log")));
        }
        pods.add(new Pod(name, address, ownHost, container, home,
                launch(container, home, fields, translation(container, volumes, address))));
        return pods.getLast();
    }

    /** Starts a Helm command, and waits until it has created the job of its hook. */
    FutureTask<Programs.Ended> awaitHook(Callable<Programs.Ended> command) throws Exception {
        // The job of a failed upgrade remains.
        api.kubectl("delete", "job/" + HOOK, "--namespace", namespace, "--ignore-not-found");
        FutureTask<Programs.Ended> helm = new FutureTask<>(command);
        Thread.ofPlatform().daemon().start(helm);
        Await.until("the hook", () -> {
            Delays.hold(Duration.ofMillis(500));
            return helm.isDone() || api.run("kubectl", "get", "job/" + HOOK, "--namespace", namespace).code() == 0;
        });
        assertFalse(helm.isDone(), helm.isDone() ? helm.get().out() : "");
        return helm;
    }

    Pod startJob(String name) throws Exception {
        return start("job/" + name, name, address(13), "node-0");
    }

    /** Waits for the exit of a job's pod, and sets the job's status as its controller would. Returns whether it has succeeded. */
    boolean reportExit(Pod job) throws Exception {
        Await.until("the end of " + job.name(), () -> !job.process().isAlive());
        boolean passed = job.process().exitValue() == 0;
        api.kubectl("patch", "job/" + job.name(), "--namespace", namespace, "--subresource=status", "--type=merge",
                "--patch", jobStatus(passed));
        return passed;
    }

    private static String jobStatus(boolean passed) {
        return (passed ? """
                {"status": {"startTime": "NOW", "completionTime": "NOW", "succeeded": 1, "conditions": [
                {"type": "SuccessCriteriaMet", "status": "True"}, {"type": "Complete", "status": "True"}]}}""" : """
                {"status": {"startTime": "NOW", "failed": 2, "conditions": [
                {"type": "FailureTarget", "status": "True"}, {"type": "Failed", "status": "True"}]}}""")
                .replace("NOW", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    }

    private static UnaryOperator<String> translation(JsonNode container, Map<String, Path> volumes, String address) {
        Map<String, String> words = new HashMap<>(Map.of("0.0.0.0", address));
        for (JsonNode mount : container.path("volumeMounts")) {
            words.put(mount.get("mountPath").asText(), volumes.get(mount.get("name").asText()).toString());
        }
        if (volumes.containsKey(ACCOUNT)) {
            words.put(ACCOUNT, volumes.get(ACCOUNT).toString());
        }
        Pattern any = Pattern
                .compile(words.keySet().stream().map(Pattern::quote).collect(Collectors.joining("|", "(", ")\\b")));
        return text -> any.matcher(text).replaceAll(found -> Matcher.quoteReplacement(words.get(found.group())));
    }

    private void fill(Path target, JsonNode volume, String account, UnaryOperator<String> translate) throws Exception {
        if (volume.has("configMap")) {
            for (var file : get("configmap/" + volume.at("/configMap/name").asText()).get("data").properties()) {
                Files.writeString(target.resolve(file.getKey()), translate.apply(file.getValue().asText()));
            }
        } else if (volume.has("secret")) {
            List<String> items = volume.get("secret").findValuesAsText("key");
            boolean isPublic = (volume.at("/secret/defaultMode").asInt() & 4) != 0;
            for (var file : get("secret/" + volume.at("/secret/secretName").asText()).get("data").properties()) {
                if (items.isEmpty() || items.contains(file.getKey())) {
                    Files.setPosixFilePermissions(
                            Files.write(target.resolve(file.getKey()),
                                    Base64.getDecoder().decode(file.getValue().asText())),
                            PosixFilePermissions.fromString(isPublic ? "rw-r--r--" : "r--r-----"));
                }
            }
        } else if (volume.has("projected")) {
            JsonNode token = volume.at("/projected/sources/0/serviceAccountToken");
            Files.writeString(target.resolve(token.get("path").asText()),
                    api.token(namespace, account, token.get("audience").asText()));
        }
    }

    private Process launch(JsonNode container, Path home, Map<String, String> fields, UnaryOperator<String> translate)
            throws IOException {
        Map<String, String> variables = new HashMap<>();
        for (JsonNode variable : container.path("env")) {
            JsonNode from = variable.path("valueFrom");
            String value;
            if (from.has("fieldRef")) {
                value = fields.get(from.at("/fieldRef/fieldPath").asText());
            } else if (from.has("resourceFieldRef")) {
                String path = "/resources/" + from.at("/resourceFieldRef/resource").asText().replace('.', '/');
                value = Long.toString(Long.parseLong(container.at(path).asText().replace("Mi", "")) << 20);
            } else {
                value = translate.apply(expand(variable.get("value").asText(), variables));
            }
            variables.put(variable.get("name").asText(), value);
        }
        // env finds the program in the pod's PATH.
        List<String> command = new ArrayList<>(List.of("env"));
        container.get("command").forEach(word -> command.add(expand(translate.apply(word.asText()), variables)));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(home.resolve("log").toFile()))
                .directory(container.has("workingDir")
                        ? Path.of(translate.apply(container.get("workingDir").asText())).toFile()
                        : home.toFile());
        builder.environment().clear();
        builder.environment().putAll(variables);
        builder.environment().putAll(Map.of("PATH", directory.resolve("bin") + ":/usr/bin:/bin", "HOME",
                home.toString(), "AWS_EC2_METADATA_DISABLED", "true"));
        return builder.start();
    }

    /** Replaces $(NAME) and $$ as Kubernetes does. */
    private static String expand(String text, Map<String, String> variables) {
        return VARIABLE.matcher(text).replaceAll(found -> Matcher.quoteReplacement(
                found.group(1) == null ? "$" : variables.getOrDefault(found.group(1), found.group())));
    }

    /** Changes the address of a name for all pods. A null address deletes the name. */
    void publish(String name, String address) throws IOException {
        dns.compute(name, (_, _) -> address);
        for (Pod pod : pods) {
            writeHosts(pod.home(), pod.ownHost());
        }
    }

    private void writeHosts(Path home, String ownHost) throws IOException {
        StringBuilder text = new StringBuilder("127.0.0.1 localhost\n" + ownHost);
        dns.forEach(
                (name, address) -> text.append(ownHost.endsWith(" " + name + "\n") ? "" : address + " " + name + "\n"));
        Files.move(Files.writeString(home.resolve("hosts.new"), text), home.resolve("hosts"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /** Runs one of the pod's HTTP probes, such as {@code readinessProbe}, once. */
    static boolean passes(Pod pod, String probe) throws InterruptedException {
        JsonNode request = pod.container().at("/" + probe + "/httpGet");
        int port = pod.container().get("ports").valueStream()
                .filter(each -> each.get("name").equals(request.get("port"))).findFirst().orElseThrow()
                .get("containerPort").asInt();
        return Programs.run(Map.of(), "curl", "-fsk", "--noproxy", "*", "--max-time", "5",
                request.get("scheme").asText().toLowerCase(Locale.ROOT) + "://" + pod.address() + ":" + port
                        + request.get("path").asText())
                .code() == 0;
    }

    void await(Pod pod, String probe) throws Exception {
        awaitWhileRunning(pod, probe, () -> passes(pod, probe));
    }

    /** Polls twice a second, because each poll starts a program or a query. Fails if the pod's process ends. */
    void awaitWhileRunning(Pod pod, String what, Await.Condition<Exception> condition) throws Exception {
        Await.until(what + " of " + pod.name(), () -> {
            assertTrue(pod.process().isAlive(), pod.name() + " has ended");
            Delays.hold(Duration.ofMillis(500));
            return condition.holds();
        });
    }

    /** Ends all processes, and prints their logs. */
    @Override
    public void close() throws IOException {
        for (Pod pod : pods) {
            List<ProcessHandle> children = pod.process().descendants().toList();
            pod.process().destroyForcibly().onExit().join();
            children.forEach(ProcessHandle::destroyForcibly);
            System.out.println("--- " + pod.name() + " at " + pod.address() + "\n" + pod.log());
        }
    }
}
