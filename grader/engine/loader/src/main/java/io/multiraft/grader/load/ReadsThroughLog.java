// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.service.ClientRequest;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceFactory;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.VarInsnNode;

/**
 * A service on a Raft that has no read index yet. Its reads go through the log, as in the skeleton, so that only step 2D
 * needs {@code readIndex}. That Raft is a published one, while step 2D is still to be handed in, or a student's own
 * below the finished service of the reference.
 */
record ReadsThroughLog(ReplicatedService service) implements ForwardingService {
    /**
     * The factory for the services of the package {@code own}, which run on {@code raft}. That is null in a process
     * without this layer.
     */
    static ServiceFactory ifNeeded(ServiceFactory services, CompiledPackage own, CompiledPackage raft) {
        boolean isNeeded = raft != null
                && (raft.belongsToReference() ? raft.lacks("2D") : own.belongsToReference() && !hasReadIndex(raft));
        return isNeeded
                ? (rafts, members, application, options) ->
                        new ReadsThroughLog(services.create(rafts, members, application, options))
                : services;
    }

    /** An unwritten {@code readIndex} is empty or throws an exception. In any case, it does not use its callback. */
    private static boolean hasReadIndex(CompiledPackage raft) {
        return TypeHierarchy.classesIn(Path.of(raft.folder()), ClassReader.SKIP_DEBUG).stream()
                .flatMap(type -> type.methods.stream())
                .filter(method ->
                        method.name.equals("readIndex") && method.desc.equals("(Ljava/util/function/Consumer;)V"))
                .flatMap(method -> Stream.of(method.instructions.toArray()))
                .anyMatch(each -> each instanceof VarInsnNode variable && variable.var == 1);
    }

    @Override
    public void read(ClientRequest request, Consumer<Outcome> onOutcome) {
        submit(request, onOutcome);
    }
}
