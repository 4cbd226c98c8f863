// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names plainer values for a component of a step, which are tried when a test has failed. The step must be legal with
 * each of them, whatever its other components are. A {@link Pick} needs no annotation.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Plain {
    /** Numbers, booleans or names of enum constants, the plainest first. */
    String[] value();

    /** The key of a phrase for these values, if the report should say that the failure disappears with them. */
    String phrase() default "";
}
