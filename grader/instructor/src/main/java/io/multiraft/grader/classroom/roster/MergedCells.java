// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import com.google.common.io.ByteStreams;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.zip.ZipFile;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.dhatim.fastexcel.reader.CellRangeAddress;

/** Finds the merged cells of an xlsx file, which the library that reads the values does not report. */
final class MergedCells {
    private static final long MAX_XML_BYTES = 500_000_000;

    private MergedCells() {}

    /** The merged ranges of the sheet whose relationship has the id {@code sheetId}. */
    static List<CellRangeAddress> in(Path file, String sheetId) throws IOException {
        List<CellRangeAddress> ranges = new ArrayList<>();
        try (ZipFile zip = new ZipFile(file.toFile())) {
            Map<String, String> targets = new HashMap<>();
            forEach(
                    zip,
                    "xl/_rels/workbook.xml.rels",
                    "Relationship",
                    xml -> targets.put(xml.getAttributeValue(null, "Id"), xml.getAttributeValue(null, "Target")));
            String target = targets.getOrDefault(sheetId, "/");
            forEach(
                    zip,
                    target.startsWith("/") ? target.substring(1) : "xl/" + target,
                    "mergeCell",
                    xml -> ranges.add(CellRangeAddress.valueOf(xml.getAttributeValue(null, "ref"))));
        }
        return ranges;
    }

    private static void forEach(ZipFile zip, String path, String element, Consumer<XMLStreamReader> action)
            throws IOException {
        if (zip.getEntry(path) == null) {
            return;
        }
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        try (InputStream stream = zip.getInputStream(zip.getEntry(path))) {
            XMLStreamReader xml = factory.createXMLStreamReader(ByteStreams.limit(stream, MAX_XML_BYTES));
            while (xml.hasNext()) {
                if (xml.next() == XMLStreamReader.START_ELEMENT
                        && xml.getLocalName().equals(element)) {
                    action.accept(xml);
                }
            }
        } catch (XMLStreamException e) {
            throw new IOException(e);
        }
    }
}
