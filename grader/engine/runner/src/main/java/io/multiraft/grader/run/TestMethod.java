// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

/**
 * The method of a graded test.
 *
 * @param className class that declares the method
 * @param name name of the method
 * @param trialClass class of the method's parameter, which stands for one run (a trial)
 * @param scenarioClasses folder with the class, if the test is one of the {@link Scenarios}; otherwise empty
 */
public record TestMethod(String className, String name, String trialClass, String scenarioClasses) {

    /** Whether the test is kept from students. Such tests are in a package of their own. */
    boolean hidden() {
        return className.contains(".tests.hidden.");
    }
}
