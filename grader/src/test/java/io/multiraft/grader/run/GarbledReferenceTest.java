// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMultimap;
import com.google.common.collect.Multimap;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.multiraft.config.ConfigFactory;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.raft.RaftFactory;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.ServiceFactory;
import io.multiraft.shard.ShardClientFactory;
import io.multiraft.shard.ShardFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Nothing that the code under test sends, stores or returns can make the grader fail. Each seed picks a graded test, and
 * runs it several times on the reference, each time with one garbled field. For a longer search, set {@code
 * -Dgarbled.seeds}, and perhaps {@code -Dgarbled.first}.
 */
@Tag("ci")
class GarbledReferenceTest {
    private static final int GARBLINGS_PER_SEED = 4;
    private static final CompiledLayers CLASSES = RunFixture.reference(List.of(Layer.values()));
    private static final Implementations REFERENCE = new Implementations(CLASSES);

    private static final Multimap<String, Class<?>> FACTORIES = ImmutableMultimap.<String, Class<?>>builder()
            .put("lab1", RaftFactory.class)
            .putAll("lab2", ServiceFactory.class, KvStoreFactory.class, KvClientFactory.class)
            .put("lab3", ConfigFactory.class)
            .putAll("lab4", ShardFactory.class, ShardClientFactory.class)
            .build();

    @ParameterizedTest
    @ValueSource(strings = {"lab1", "lab2", "lab3", "lab4"})
    void noGarbledFieldEndsWithAnErrorInTheGrader(String lab) {
        List<TestCase> tests = RunFixture.CATALOGUE.allWithChecks().stream()
                .filter(test ->
                        test.lab().equals(lab) && !LabStep.named(test.step()).optional())
                .toList();
        List<String> errors = new ArrayList<>();
        int failures = 0;
        long first = Long.getLong("garbled.first", 1);
        for (long seed = first; seed < first + Long.getLong("garbled.seeds", 4); seed++) {
            SimRandom random = SimRandom.of(seed);
            TestCase test = tests.get(random.nextInt(tests.size()));
            List<String> places = placesIn(test, seed);
            for (int i = 0; i < GARBLINGS_PER_SEED && !places.isEmpty(); i++) {
                Bug bug = Bug.draw(places, random);
                RunOutcome outcome = run(test, seed, bug::newChange);
                failures += outcome instanceof RunOutcome.Failure ? 1 : 0;
                if (outcome instanceof RunOutcome.GraderError) {
                    errors.add("seed " + seed + ", " + test.name() + ", " + bug + ": " + outcome.message());
                }
            }
        }

        assertThat(errors).isEmpty();
        assertThat(failures).as("garblings that a test has noticed").isPositive();
    }

    /** The places at which values leave the reference in this run. */
    private static List<String> placesIn(TestCase test, long seed) {
        SortedSet<String> places = new TreeSet<>();
        RunOutcome outcome = run(test, seed, () -> (place, value, arguments) -> {
            places.add(place);
            return value;
        });
        assertThat(outcome.message())
                .as("%s with seed %d, and nothing garbled", test.name(), seed)
                .isEmpty();
        return List.copyOf(places);
    }

    private static RunOutcome run(TestCase test, long seed, Supplier<OutputFilter.Change> changes) {
        Implementations code = new Implementations(type -> FACTORIES.containsEntry(test.lab(), type)
                ? OutputFilter.around(REFERENCE.factory(type), type, changes)
                : REFERENCE.factory(type));
        return new TestRunner(code).execute(new RunRequest.Runs(test.method(), CLASSES, List.of(seed)));
    }

    /** Each object garbles every {@code period}th value at {@code place}. */
    private record Bug(String place, int period, Garbling.Way way, long seed) {
        static Bug draw(List<String> places, SimRandom random) {
            return new Bug(
                    places.get(random.nextInt(places.size())),
                    1 + random.nextInt(4),
                    List.of(Garbling.Way.values()).get(random.nextInt(Garbling.Way.values().length)),
                    random.nextLong(Long.MAX_VALUE));
        }

        OutputFilter.Change newChange() {
            List<Object> values = new ArrayList<>();
            return (where, value, arguments) -> {
                if (!where.equals(place)) {
                    return value;
                }
                Object earlier = values.isEmpty() ? null : values.get(values.size() / 2);
                values.add(value);
                return values.size() % period == 0 ? garble(value, earlier, arguments) : value;
            };
        }

        private Object garble(Object value, Object earlier, Object[] arguments) {
            boolean isResult = place.contains(" result ");
            if (isResult && way == Garbling.Way.DROP && seed % 4 == 0 && !(value instanceof Number)) {
                return null;
            }
            Object command = isResult && arguments.length > 0 && seed % 4 != 1 ? arguments[0] : null;
            Message reply = command instanceof ConfigCommand
                    ? ConfigReply.getDefaultInstance()
                    : command instanceof KvCommand ? KvReply.getDefaultInstance() : null;
            if (reply != null && value instanceof ExecutionResult result) {
                ByteString before = earlier == null ? null : ((ExecutionResult) earlier).reply();
                return new ExecutionResult(garbleEncoded(reply, result.reply(), before), result.isRecorded());
            }
            return reply != null && value instanceof ByteString bytes
                    ? garbleEncoded(reply, bytes, (ByteString) earlier)
                    : new Garbling(way, seed).of(value, earlier);
        }

        /** An application returns its reply as bytes. */
        private ByteString garbleEncoded(Message type, ByteString reply, ByteString earlier) {
            try {
                Message before =
                        earlier == null ? null : type.getParserForType().parseFrom(earlier);
                return ((Message) new Garbling(way, seed)
                                .of(type.getParserForType().parseFrom(reply), before))
                        .toByteString();
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
