package io.nokv.server.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.server.KubernetesApiServer;
import io.nokv.server.Programs;
import io.nokv.server.config.ConfigFile;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A real API server accepts the rendered chart, under the restricted Pod Security Standard, and the chart rejects values that cannot work. */
@Tag(Tier.SYSTEM)
class HelmChartTest {
    static final String CHART = "deploy/helm/nokv";

    @TempDir
    private static Path directory;
    private static KubernetesApiServer api;

    @BeforeAll
    static void start() throws Exception {
        api = KubernetesApiServer.start(directory.resolve("api"));
        api.kubectl("create", "namespace", "db");
        api.kubectl("label", "namespace", "db", "pod-security.kubernetes.io/warn=restricted");
    }

    @AfterAll
    static void stop() {
        if (api != null) {
            api.close();
        }
    }

    private static Programs.Ended helm(String command, String release, String values) throws InterruptedException {
        return api.run("helm", command, release, CHART, "--namespace", "db", "--set",
                "image.repository=nokv," + values);
    }

    /** Renders the chart, and returns its objects as the API server would store them. */
    private static JsonNode accept(String values) throws Exception {
        Programs.Ended rendered = helm("template", "index", values);
        assertEquals(0, rendered.code(), rendered.out());
        Path file = Files.writeString(directory.resolve("rendered.yaml"), rendered.out());
        String accepted = api.kubectl("create", "--filename", file.toString(), "--dry-run=server", "--validate=strict",
                "--warnings-as-errors", "--output", "json");
        return new ObjectMapper().readTree("[" + accepted.replace("}\n{", "},{") + "]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            StatefulSet | insecure=true
            StatefulSet | tls.secretName=t,backup.existingClaim=b,storage.className=fast,zones.enabled=true
            StatefulSet | tls.secretName=t,tokens.enabled=false,adminPasswordSecret=a,image.pullSecrets={p},priorityClassName=high
            Deployment Deployment StatefulSet | insecure=true,s3.replicas=1,follower.replicas=1,follower.source=s3://b/p
            Job PodDisruptionBudget StatefulSet | insecure=true,replicas=3,allowSharedNodes=true,service.type=LoadBalancer
            ClusterRole Job PodDisruptionBudget StatefulSet | tls.secretName=t,replicas=5,zones.enabled=true,tokens.namespaces={a,b}
            Job PodDisruptionBudget StatefulSet | tls.secretName=t,replicas=3,backup.destination=s3://b/p,backup.credentialsSecret=c,config.backup.keep=7
            ClusterRole Job PodDisruptionBudget PodDisruptionBudget StatefulSet StatefulSet | tls.secretName=t,replicas=3,gateways.replicas=2,zones.enabled=true
            Deployment PodDisruptionBudget StatefulSet | tls.secretName=t,s3.replicas=2,s3.keySecret=k,s3.tlsSecret=s,s3.existingClaim=b
            Deployment StatefulSet | tls.secretName=t,follower.replicas=1,follower.source=s3://b,follower.credentialsSecret=c,follower.user=f,follower.passwordSecret=p
            Job PersistentVolumeClaim StatefulSet | tls.secretName=t,backup.existingClaim=b,restore.backup=newest
            Job StatefulSet | insecure=true,restore.copiedVolume=true
            """)
    void theApiServerAcceptsTheChart(String kinds, String values) throws Exception {
        JsonNode objects = accept(values);
        List<String> always = List.of("ConfigMap", "Service", "ServiceAccount", "ClusterRoleBinding", "Role",
                "RoleBinding");
        assertEquals(List.of(kinds.split(" ", -1)), objects.valueStream().map(object -> object.get("kind").asText())
                .filter(kind -> !always.contains(kind)).sorted().toList());
        List<String> configs = objects.findValuesAsText("nokv.json");
        assertFalse(configs.isEmpty());
        for (String config : configs) {
            Path named = Files.writeString(directory.resolve("nokv.json"), config);
            assertEquals(List.of(), ConfigFile.layers(named, directory).problems());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            set either tls.secretName | replicas=3
            set either tls.secretName | tls.secretName=t,insecure=true
            two stores tolerate no failure | insecure=true,replicas=2
            nobody could log in | tls.secretName=t,tokens.enabled=false
            gateways require a cluster | insecure=true,gateways.replicas=1
            set follower.source | insecure=true,follower.replicas=1
            requires s3.keySecret | tls.secretName=t,s3.replicas=1
            destination | insecure=true,backup.destination=/tmp/backups
            deleted with its pod | insecure=true,config.backup.destination=/tmp/backups
            replica | insecure=true,replica=3
            podLabels cannot set | insecure=true,podLabels.nokv\\.io/peer=never
            set restore.source | insecure=true,restore.backup=newest
            require restore.backup | insecure=true,restore.source=s3://b/p
            either restore.backup or | insecure=true,restore.backup=newest,restore.source=s3://b/p,restore.copiedVolume=true
            cannot start from copied volumes | insecure=true,replicas=3,restore.copiedVolume=true
            """)
    void valuesThatCannotWorkAreRejected(String message, String values) throws Exception {
        Programs.Ended rendered = helm("template", "nokv", values);
        assertNotEquals(0, rendered.code());
        assertTrue(rendered.out().contains(message), rendered.out());
    }

    @Test
    void everyPodTakesTheExtraValues() throws Exception {
        String apart = "podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution";
        JsonNode objects = accept(String.join(",", "insecure=true,replicas=3,zones.enabled=true,gateways.replicas=1",
                "s3.replicas=1,follower.replicas=1,follower.source=s3://b,restore.backup=newest,restore.source=s3://b",
                "podLabels.team=data,extraEnv[0].name=PROXY,extraEnv[0].value=p,extraEnvFrom[0].secretRef.name=s",
                "extraVolumes[0].name=trust,extraVolumes[0].configMap.name=c",
                "extraVolumeMounts[0].name=trust,extraVolumeMounts[0].mountPath=/trust",
                "affinity." + apart + "[0].topologyKey=rack",
                "affinity." + apart + "[0].labelSelector.matchLabels.team=data"));
        List<JsonNode> templates = objects.findValues("template");
        assertEquals(8, templates.size());
        for (JsonNode pod : templates) {
            String component = pod.at("/metadata/labels/app.kubernetes.io~1component").asText();
            assertEquals("data", pod.at("/metadata/labels/team").asText(), component);
            assertEquals(
                    List.of("store", "restore").contains(component)
                            ? List.of("rack", "kubernetes.io/hostname")
                            : List.of("rack"),
                    pod.at("/spec/affinity/" + apart.replace('.', '/')).findValuesAsText("topologyKey"), component);
            for (JsonNode container : pod.findParents("image")) {
                assertTrue(container.get("env").findValuesAsText("name").contains("PROXY"), component);
                assertEquals("s", container.at("/envFrom/0/secretRef/name").asText(), component);
                assertTrue(container.findValuesAsText("mountPath").contains("/trust"), component);
            }
        }
    }

    @Test
    void allFollowersOfADirectoryAreOneSource() throws Exception {
        JsonNode objects = accept("insecure=true,follower.replicas=2,follower.source=/mnt/data");
        String command = find(objects, "Deployment", "index-nokv-follower")
                .at("/spec/template/spec/containers/0/command").toString();
        assertTrue(command.contains("\"--host\",\"index-nokv."), command);
    }

    @Test
    void aFollowersWebhookHasAService() throws Exception {
        JsonNode objects = accept("insecure=true,follower.replicas=1,follower.source=s3://b,follower.webhookSecret=w");
        JsonNode service = find(objects, "Service", "index-nokv-follower");
        JsonNode pod = find(objects, "Deployment", "index-nokv-follower").at("/spec/template");
        assertTrue(pod.at("/metadata/labels").properties().containsAll(service.at("/spec/selector").properties()));
        String command = pod.at("/spec/containers/0/command").toString();
        assertTrue(command.contains("webhook://0.0.0.0:" + service.at("/spec/ports/0/targetPort")), command);
        assertTrue(pod.findValuesAsText("mountPath").contains("/etc/nokv/webhook"), pod.toString());
    }

    private static JsonNode find(JsonNode objects, String kind, String name) {
        return objects.valueStream().filter(
                object -> object.get("kind").asText().equals(kind) && object.at("/metadata/name").asText().equals(name))
                .findFirst().orElseThrow();
    }

    @Test
    void theErrorForAnotherSizeGivesStepsThatWork() throws Exception {
        assertEquals(0, helm("install", "sized", "insecure=true,storage.size=1.5Gi").code());
        // The API server has stored this size as 1536Mi.
        Programs.Ended same = helm("upgrade", "sized", "insecure=true,storage.size=1.5Gi");
        assertEquals(0, same.code(), same.out());
        String error = helm("upgrade", "sized", "insecure=true,storage.size=2Gi").out();
        assertTrue(error.contains("kubectl delete statefulset sized-nokv --cascade=orphan"), error);
        // Without a garbage collector, an orphaning deletion would never finish.
        api.kubectl("delete", "statefulset", "sized-nokv", "--namespace", "db");
        Programs.Ended larger = helm("upgrade", "sized", "insecure=true,storage.size=2Gi");
        assertEquals(0, larger.code(), larger.out());
        assertEquals("2Gi", api.kubectl("get", "statefulset/sized-nokv", "--namespace", "db", "--output",
                "jsonpath={.spec.volumeClaimTemplates[0].spec.resources.requests.storage}"));
    }

    @Test
    void aClusterCannotBecomeASingleServer() throws Exception {
        Programs.Ended installed = helm("install", "fixed", "insecure=true,replicas=3");
        assertEquals(0, installed.code(), installed.out());
        Programs.Ended upgraded = helm("upgrade", "fixed", "insecure=true,replicas=1");
        assertTrue(upgraded.out().contains("cannot change between a single server and a cluster"), upgraded.out());
        assertEquals("3", api.kubectl("get", "statefulset/fixed-nokv", "--namespace", "db", "--output",
                "jsonpath={.spec.replicas}"));
    }

    @Test
    void theRestoreJobReachesTheBucketAsTheScheduleDoes() throws Exception {
        String commands = accept(
                "insecure=true,restore.backup=newest,backup.destination=s3://b/p,config.backup.caBundle=/etc/ca.pem,config.backup.requesterPays=true")
                .findValues("command").toString();
        assertTrue(commands.contains("\"--ca-bundle\",\"/etc/ca.pem\"") && commands.contains("--requester-pays"),
                commands);
    }
}
