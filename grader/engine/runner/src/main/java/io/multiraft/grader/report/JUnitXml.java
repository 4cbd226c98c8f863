// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.files.FileAccess;
import java.io.StringWriter;
import java.nio.file.Path;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/** Writes a {@link GradeReport} as JUnit XML, with one test suite per step. */
public final class JUnitXml {
    private final XMLStreamWriter xml;

    private JUnitXml(XMLStreamWriter xml) {
        this.xml = xml;
    }

    /** Writes {@code report} to {@code file}. */
    public static void write(Path file, GradeReport report) {
        FileAccess.write(file, text(report));
    }

    /** {@code report} as JUnit XML. */
    public static String text(GradeReport report) {
        StringWriter writer = new StringWriter();
        try {
            XMLStreamWriter xml = XMLOutputFactory.newDefaultFactory().createXMLStreamWriter(writer);
            new JUnitXml(xml).writeSuites(report);
            xml.close();
        } catch (XMLStreamException e) {
            throw new IllegalStateException(e);
        }
        return writer.toString();
    }

    private void writeSuites(GradeReport report) throws XMLStreamException {
        xml.writeStartDocument("UTF-8", "1.0");
        xml.writeStartElement("testsuites");
        for (GradeReport.Lab lab : report.labs()) {
            for (GradeReport.Step step : lab.steps()) {
                writeSuite(lab, step);
            }
        }
        xml.writeEndElement();
        xml.writeEndDocument();
    }

    private void writeSuite(GradeReport.Lab lab, GradeReport.Step step) throws XMLStreamException {
        xml.writeStartElement("testsuite");
        xml.writeAttribute("name", lab.lab() + " " + step.step());
        xml.writeAttribute("tests", Integer.toString(step.tests().size()));
        xml.writeAttribute("failures", countNotPassed(step, false));
        xml.writeAttribute("errors", countNotPassed(step, true));
        for (GradeReport.Test test : step.tests()) {
            writeTestCase(lab, step, test);
        }
        xml.writeEndElement();
    }

    /**
     * If {@code errors} is true, counts the tests in which the grader itself failed. Otherwise counts the other tests
     * that did not pass.
     */
    private static String countNotPassed(GradeReport.Step step, boolean errors) {
        return Long.toString(step.tests().stream()
                .filter(test -> test.status() != GradeReport.Status.PASSED
                        && (test.status() == GradeReport.Status.ERROR) == errors)
                .count());
    }

    private void writeTestCase(GradeReport.Lab lab, GradeReport.Step step, GradeReport.Test test)
            throws XMLStreamException {
        xml.writeStartElement("testcase");
        xml.writeAttribute("classname", lab.lab() + "." + step.step());
        xml.writeAttribute("name", test.name());
        if (test.status() != GradeReport.Status.PASSED) {
            xml.writeStartElement(test.status() == GradeReport.Status.ERROR ? "error" : "failure");
            GradeReport.Failure failure = test.failure();
            xml.writeAttribute(
                    "type",
                    failure.property() == null
                            ? test.status().label()
                            : failure.property().name());
            xml.writeAttribute("message", withoutInvalidCharacters(failure.message()));
            if (failure.replay() != null) {
                xml.writeCharacters(failure.replay());
            }
            xml.writeEndElement();
        }
        xml.writeEndElement();
    }

    /** Replaces characters that XML does not allow. Code under test may have written them into a message. */
    private static String withoutInvalidCharacters(String text) {
        return text.replaceAll("[^\\t\\n\\r\\x{20}-\\x{D7FF}\\x{E000}-\\x{FFFD}\\x{10000}-\\x{10FFFF}]", "?");
    }
}
