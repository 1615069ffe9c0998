package io.nokv.fsmeta.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.memory.ServerMemory;
import io.nokv.fsmeta.grpc.AnswerMemory.Charge;
import io.nokv.fsmeta.grpc.AnswerMemory.Connection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnswerMemoryTest {
    private final AnswerMemory memory = new AnswerMemory(100, ServerMemory.unlimited().responses());
    private final List<String> started = new ArrayList<>();

    private Charge start(String name, Connection connection, long size) {
        Charge charge = memory.charge(connection, size);
        charge.start(() -> started.add(name));
        return charge;
    }

    @Test
    void aConnectionHasAtMostWhatItLeavesFree() {
        Connection slow = new Connection();
        Connection other = new Connection();
        Charge first = start("slow 1", slow, 25);
        start("slow 2", slow, 25);
        start("slow 3", slow, 25);
        start("slow 4", slow, 1);
        assertEquals(List.of("slow 1", "slow 2"), started, "in order, also those that would fit");
        start("other", other, 25);
        assertEquals(75, memory.bytes());
        first.release();
        first.release();
        assertEquals(List.of("slow 1", "slow 2", "other", "slow 3"), started);
        assertEquals(75, memory.bytes());
    }

    @Test
    void whatAnAnswerReallyHasIsWhatCounts() {
        Connection connection = new Connection();
        Charge large = start("1", connection, 1_000);
        start("2", connection, 50);
        assertEquals(100, memory.bytes(), "no more than there is");
        large.settle(30);
        assertEquals(List.of("1"), started);
        large.settle(0);
        assertEquals(List.of("1", "2"), started);
        large.settle(70);
        assertEquals(120, memory.bytes());
    }

    @Test
    void aCallWhoseClientGoesWhileItWaitsIsStartedToSeeThat() {
        Connection connection = new Connection();
        Charge first = start("1", connection, 100);
        Charge second = start("2", connection, 100);
        second.release();
        second.release();
        assertEquals(List.of("1", "2"), started);
        assertEquals(100, memory.bytes());
        first.release();
        assertEquals(0, memory.bytes());
    }
}
