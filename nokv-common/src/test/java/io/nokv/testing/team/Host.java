package io.nokv.testing.team;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A machine of a {@link TestBed} with one unprivileged account. It has its own network, mounts and processes, and its own {@code /home}, {@code /tmp},
 * {@code /var/lib} and changes to {@code /etc}. All of that ends with its first process, and therefore also if the test's JVM is killed.
 */
public final class Host {
    private static final int FIRST_UID = 61_000;
    /** The arguments are the disk, the programs, the account and its uid. */
    private static final String BOOT = """
            umask 022
            cd "$1"
            mount -t tmpfs -o mode=755 run /run
            mkdir -p /run/programs /run/etc /run/work "home/$3" tmp lib
            mount --bind -o ro "$2" /run/programs
            mount -t overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/work etc /etc
            echo "$3:x:$4:$4::/home/$3:/bin/bash" >>/etc/passwd
            echo "$3:x:$4:" >>/etc/group
            rm -rf /etc/hosts /etc/nokv
            echo "127.0.0.1 localhost $HOSTNAME" >/etc/hosts
            if [ -e /dev/fuse ]; then
              mknod -m 666 /run/fuse c 10 229
              mount --bind /run/fuse /dev/fuse
            fi
            chown "$4:$4" "home/$3"
            chmod 700 "home/$3"
            chmod 1777 tmp
            for place in home tmp var/lib; do mount --no-canonicalize --bind "${place#*/}" "/$place"; done
            ip link set dev lo up
            echo booted
            read -r _
            """;

    /** The exit code of a script, with its standard output and error. */
    public record Result(int code, String out, String err) {}

    private final String name;
    private final int number;
    private final Path disk;
    private final ChildProcess init;
    private final Map<String, String> variables = new TreeMap<>();
    private final AtomicInteger started = new AtomicInteger();

    Host(String name, int number, Path disk, Path programs) throws IOException {
        this.name = name;
        this.number = number;
        this.disk = Files.createDirectory(disk);
        variables.putAll(Map.of("HOME", "/home/" + name, "USER", name, "LC_ALL", "C.UTF-8",
                "PATH", Installation.ROOT + "/bin:/usr/bin:/bin:/usr/sbin:/sbin", "PYTHONPATH",
                Installation.ROOT + "/python",
                "AWS_EC2_METADATA_DISABLED", "true"));
        init = new ChildProcess(
                new ProcessBuilder("unshare", "--net", "--mount", "--propagation", "private", "--pid", "--kill-child",
                        "--mount-proc", "bash", "-ec", BOOT, "boot", disk.toString(), programs.toString(), name,
                        Integer.toString(uid())),
                disk.resolve("boot.log"));
    }

    void connect(Network network) throws IOException {
        init.awaitLine("booted");
        network.attach(number, init.pid());
        runAsRoot("ip address add " + address() + "/24 dev eth0; ip link set dev eth0 mtu 65000 txqueuelen 10000 up");
    }

    /** Returns the name of the host and of its account. */
    public String name() {
        return name;
    }

    int number() {
        return number;
    }

    public String address() {
        return "10.0.0." + number;
    }

    public int uid() {
        return FIRST_UID + number;
    }

    /** Returns the home directory as the test sees it. The host sees it as {@code /home/NAME}. */
    public Path home() {
        return disk.resolve("home").resolve(name);
    }

    /** Sets a variable for later scripts. They inherit none from the test. */
    public void export(String variable, String value) {
        variables.put(variable, value);
    }

    /** Starts a Bash script in the account's home directory. It ends at the first failure. To end it earlier, use {@link #kill}. */
    public ChildProcess start(String script) throws IOException {
        return start(uid(), script);
    }

    public ChildProcess startAsRoot(String script) throws IOException {
        return start(0, script);
    }

    private ChildProcess start(int uid, String script) throws IOException {
        String namespaces = "/proc/" + init.pid() + "/ns/";
        assertTrue(init.isAlive(), "the host " + name + " is off");
        ProcessBuilder command = new ProcessBuilder("nsenter", "--net=" + namespaces + "net",
                "--mount=" + namespaces + "mnt",
                "--pid=" + namespaces + "pid_for_children", "--setuid=" + uid, "--setgid=" + uid, "bash", "-ec",
                "set -o pipefail; umask 022; cd\n" + script);
        command.environment().clear();
        command.environment().putAll(variables);
        return new ChildProcess(command, disk.resolve(name + "-" + started.incrementAndGet() + ".log"));
    }

    /** Runs a script that may fail. */
    public Result attempt(String script) throws IOException {
        return finish(start(script));
    }

    /** Runs a script that must succeed, and returns its standard output. */
    public String run(String script) throws IOException {
        return outputOf(script, attempt(script));
    }

    public String runAsRoot(String script) throws IOException {
        return outputOf(script, finish(start(0, script)));
    }

    private static Result finish(ChildProcess process) throws IOException {
        return new Result(process.endInput(), process.output(), process.errors());
    }

    private String outputOf(String script, Result result) {
        assertEquals(0, result.code(), () -> name + "$ " + script + "\n" + result.out() + result.err());
        return result.out();
    }

    /** Copies a file or a tree from the home directory to the same place in that of another host. */
    public void copyTo(Host other, String path) throws IOException, InterruptedException {
        ChildProcess.run(
                new ProcessBuilder("cp", "-a", "--parents", path, other.home().toString()).directory(home().toFile()));
        other.runAsRoot("chown -hR " + other.name + ": '" + Path.of(path).getName(0) + "'");
    }

    /** Kills a script of {@link #start} with its children, and waits for it. */
    public static void kill(ChildProcess script) {
        Await.until("the end of process " + script.pid(), () -> {
            if (script.isAlive()) {
                ProcessHandle.of(script.pid()).stream().flatMap(ProcessHandle::descendants)
                        .forEach(ProcessHandle::destroyForcibly);
            }
            return !script.isAlive();
        });
    }

    /** Kills all processes of the host. Its files stay. Idempotent. */
    public void powerOff() {
        kill(init);
    }
}
