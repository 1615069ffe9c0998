package io.nokv.testing.team;

import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A secured project on one server or several nodes, and two colleagues who have logged in. Each colleague may write {@code /shared} and {@code /NAME}.
 * The blobs are in a directory of the first node.
 *
 * @param nodes the hosts with the project in {@code ~/project}
 */
public record Team(List<Host> nodes, Host ada, Host ben) {
    /** Adds the hosts to a test bed. For SQL drivers, each colleague also gets the files {@code ~/password} and {@code ~/ca.crt}. */
    public static Team start(TestBed bed, int nodeCount) throws IOException, InterruptedException {
        List<Host> nodes = new ArrayList<>();
        for (int number = 1; number <= nodeCount; number++) {
            nodes.add(bed.add("db" + number));
        }
        Team team = new Team(nodes, bed.add("ada"), bed.add("ben"));
        nodes.getFirst().run("nokv init project; cd project; nokv secure --host " + team.addresses());
        nodes.getFirst().start("cd project; nokv server").readyLine();
        if (nodeCount > 1) {
            team.grow();
        }
        team.invite(team.ada);
        team.invite(team.ben);
        team.administer("""
                nokv sql -e "INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), 'shared', 'DIRECTORY');
                  GRANT ALL ON DIRECTORY '/shared' TO ada; GRANT ALL ON DIRECTORY '/shared' TO ben"
                """);
        return team;
    }

    /** Returns the IP addresses of the nodes, separated by commas. All ports are the default ones. */
    public String addresses() {
        return nodes.stream().map(Host::address).collect(Collectors.joining(","));
    }

    /** Runs a script in the first node's project, where commands log in as the administrator. */
    public String administer(String script) throws IOException {
        return nodes.getFirst().run("cd project\n" + script);
    }

    private void grow() throws IOException, InterruptedException {
        Host first = nodes.getFirst();
        administer("nokv cluster begin " + first.address() + ":7300");
        List<ChildProcess> joining = new ArrayList<>();
        for (Host node : nodes.subList(1, nodes.size())) {
            for (String file : List.of("nokv.project", "nokv.json", "nokv-secrets")) {
                first.copyTo(node, "project/" + file);
            }
            joining.add(node.start("cd project; nokv server --join " + first.address() + ":7300 --cluster-address "
                    + node.address() + ":7300"));
        }
        joining.forEach(ChildProcess::readyLine);
        Await.value("three replicas", () -> first.attempt("cd project; nokv cluster status").out(),
                status -> nodes.size() < 3 || status.contains("1 more of its nodes may fail"));
    }

    private void invite(Host colleague) throws IOException {
        List<String> invitation = administer("nokv user invite " + colleague.name() + " --path /" + colleague.name())
                .lines().toList();
        colleague.run("echo " + invitation.get(2) + " > password\n"
                + invitation.get(1).replace(nodes.getFirst().address() + ":8090", addresses())
                + " < password\ncp .config/nokv/logins/*.crt ca.crt");
    }
}
