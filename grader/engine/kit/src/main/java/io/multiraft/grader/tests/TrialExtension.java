// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import com.google.common.base.Splitter;
import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.sim.OrderSeed;
import io.multiraft.grader.text.Text;
import java.lang.reflect.Method;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.ReflectionSupport;

/** Calls the method of a graded test once per run, each time with a new {@link Trial}. */
final class TrialExtension implements ParameterResolver, InvocationInterceptor {

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext extension) {
        return Trial.class.isAssignableFrom(parameter.getParameter().getType());
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext extension) {
        // JUnit needs an argument, but interceptTestMethod creates another trial for each run
        return newTrial(
                extension.getRequiredTestMethod(), GradingSession.current().firstSeed(testName(extension)));
    }

    @Override
    public void interceptTestMethod(
            Invocation<Void> invocation,
            ReflectiveInvocationContext<Method> invocationContext,
            ExtensionContext extension) {
        invocation.skip();
        GradingSession session = GradingSession.current();
        Method method = extension.getRequiredTestMethod();
        Object test = extension.getRequiredTestInstance();
        Graded graded = method.getAnnotation(Graded.class);
        for (long seed : session.seeds(graded, testName(extension))) {
            session.metrics().beginRun(testName(extension));
            session.setCurrentSeed(seed);
            OrderSeed.current().beginRun(seed);
            try {
                withRulesOf(
                        isBuiltIn(method),
                        graded.rules(),
                        () -> ReflectionSupport.invokeMethod(method, test, newTrial(method, seed)));
            } catch (RuntimeException | AssertionError e) {
                // Attach the seed only in an IDE. Elsewhere the seed may be secret, and the code under test could
                // read it from the exception.
                if (session.isInIde()) {
                    e.addSuppressed(new FailedRun(method.getName(), seed));
                }
                throw e;
            } finally {
                session.metrics().endRun();
            }
        }
    }

    /** The tests that come with the labs are in the package of their lab, and give no title of their own. */
    static boolean isBuiltIn(Method test) {
        return test.getAnnotation(Graded.class).title().isEmpty()
                && test.getDeclaringClass().getPackageName().startsWith(Graded.class.getPackageName() + ".lab");
    }

    /** A user's own test that lists no rules may rely on any check of the oracles, so it enforces them all. */
    static void withRulesOf(boolean isBuiltIn, String rules, Runnable run) {
        if (rules.isBlank() && !isBuiltIn) {
            run.run();
        } else {
            Efficiency.enforceOnly(Splitter.on(' ').splitToList(rules), run);
        }
    }

    /** Creates the subclass of {@link Trial} that the method takes as its parameter. */
    private static Trial newTrial(Method method, long seed) {
        Trial.Context context = GradingSession.current()
                .contextOf(method.getAnnotation(Graded.class).step(), seed);
        return (Trial) ReflectionSupport.newInstance(method.getParameterTypes()[0], context);
    }

    private static String testName(ExtensionContext extension) {
        return extension.getRequiredTestMethod().getName();
    }

    /** Never thrown: it is attached to a failure, so that the stack trace shows the seed and how to reproduce the run. */
    private static final class FailedRun extends RuntimeException {
        FailedRun(String test, long seed) {
            super(Text.format("result.reproduce", seed, test), null, false, false);
        }
    }
}
