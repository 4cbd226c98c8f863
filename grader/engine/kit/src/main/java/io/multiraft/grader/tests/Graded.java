// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A test that earns points. The method takes one parameter, the {@link Trial} of its lab, and is called once per run,
 * each time with another seed. The points are earned if all runs pass.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(TrialExtension.class)
@Test
public @interface Graded {

    /** The step of the lab, for example {@code 1A}. */
    String step();

    /** The points that a passed test earns. */
    int points();

    /**
     * What the test checks, as a sentence without a full stop. The labs' own tests have theirs in the catalogue, under
     * a key like {@code lab1.test.NAME}.
     */
    String title() default "";

    /**
     * The rules of the handout that the test checks directly, for example {@code "1A.9 1A.11"}. A mistake that only
     * {@linkplain io.multiraft.grader.check.Efficiency wastes work} fails the test only if its rule is listed here. If
     * a test of an instructor or a student lists no rules, every such mistake fails it.
     */
    String rules() default "";

    /** Number of runs. */
    int runs() default 1;

    /**
     * Whether each run is random, as in randomized and model-based tests. The option {@code --schedules} sets the total
     * number of runs of all these tests, and each test gets a share in proportion to {@link #runs}.
     */
    boolean hasRandomRuns() default false;

    /**
     * For randomized tests: the minimum average of coverage counters per run, each in the form {@code name>=number}. If
     * an average is lower, the result is inconclusive.
     */
    String[] requiredCoverage() default {};
}
