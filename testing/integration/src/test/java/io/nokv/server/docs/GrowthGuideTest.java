package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.Programs;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Follows the blocks of {@code docs/guides/cluster.md} as they are written, on five hosts: a single server grows, and its data spreads. */
@Tag(Tier.CLUSTER)
@Tag(Tier.SLOW)
@ParameterizedClass
@MethodSource("editions")
class GrowthGuideTest {
    private static final String GUIDE = "docs/guides/cluster.md";
    private static final int HOSTS = 5;
    private static final int REPLICAS = 3;

    private final Page page;
    private final Map<Integer, Process> servers = new TreeMap<>();
    private TestHosts hosts;

    GrowthGuideTest(Edition edition) throws IOException, InterruptedException {
        page = edition.page(GUIDE);
    }

    static List<Edition> editions() throws IOException, InterruptedException {
        return Edition.distinct(GUIDE);
    }

    @Test
    void aSingleServerGrowsToFiveNodesAndTheDataSpreads(@TempDir Path directory) throws Exception {
        Programs.require("OpenSSL", "openssl", "version");
        try (TestHosts created = new TestHosts(directory)) {
            hosts = created;
            hosts.create(HOSTS);
            distributeCertificates();
            Iterator<String> steps = page.section("Grow a single server").blocks().stream().map(Page.Block::text)
                    .iterator();
            start(1, steps.next());
            run(steps.next());
            run(steps.next());
            String joining = steps.next();
            for (int host = 2; host <= HOSTS; host++) {
                start(host, joining.replace(TestHosts.address(2), TestHosts.address(host)));
            }
            run(steps.next());
            String watch = steps.next();
            System.out.println(
                    Await.value("the data to spread", () -> hosts.run(1, watch).out(), GrowthGuideTest::isSpread));
            String regions = run("./nokv cluster regions --addr 10.0.0.1:7300");
            assertTrue(regions.contains("default:/"), regions);

            String verify = steps.next();
            String before = run(verify);
            assertTrue(before.contains("clean"), before);
            servers.get(2).destroyForcibly().waitFor();
            assertEquals(before, run(verify));
        }
    }

    private void distributeCertificates() throws IOException, InterruptedException {
        run(page.section("Certificates").blocks().getFirst().text());
        for (int host = HOSTS; host >= 1; host--) {
            Files.copy(hosts.home(1).resolve(TestHosts.address(host) + ".crt"), hosts.home(host).resolve("node.crt"));
            Files.copy(hosts.home(1).resolve(TestHosts.address(host) + ".key"), hosts.home(host).resolve("node.key"));
            for (String shared : host == 1 ? List.<String>of() : List.of("ca.crt", "admin.password")) {
                Files.copy(hosts.home(1).resolve(shared), hosts.home(host).resolve(shared));
            }
        }
    }

    private void start(int host, String config) throws IOException {
        Files.writeString(hosts.home(host).resolve("nokv.json"), config);
        Process server = hosts.startServer(host);
        servers.put(host, server);
        Await.value("host " + host + " to be ready", () -> Files.readString(hosts.log(host)), log -> {
            assertTrue(server.isAlive(), log);
            return log.lines().anyMatch(line -> line.startsWith("ready "));
        });
    }

    private String run(String script) throws InterruptedException {
        Programs.Ended ended = hosts.run(1, script);
        assertEquals(0, ended.code(), script + ended.out());
        return ended.out();
    }

    /** Returns whether the status shows every region three times, and every node with some regions but not all. */
    private static boolean isSpread(String status) {
        String header = status.lines().findFirst().orElse("");
        List<Integer> replicas = status.lines()
                .filter(line -> line.matches(" *\\d+  .*") && header.contains("regions"))
                .map(line -> cell(line, header, "regions")).toList();
        int all = replicas.stream().mapToInt(Integer::intValue).sum();
        return replicas.size() == HOSTS && all % REPLICAS == 0 && status.contains("1 more of its nodes may fail")
                && replicas.stream().allMatch(count -> count >= 2 && count < all / REPLICAS);
    }

    /** Returns the number that is aligned to the right under {@code name}; 0 if there is none. */
    private static int cell(String line, String header, String name) {
        int end = header.indexOf(name) + name.length();
        String text = line.length() < end ? "" : line.substring(end - name.length(), end).strip();
        return text.matches("\\d+") ? Integer.parseInt(text) : 0;
    }

}
