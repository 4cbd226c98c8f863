// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import com.google.common.io.ByteStreams;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
        try (ZipFile zip = new ZipFile(file.toFile())) {
            String relationships = "xl/_rels/workbook.xml.rels";
            int index = values(zip, relationships, "Relationship", "Id").indexOf(sheetId);
            if (index < 0) {
                return List.of();
            }
            String target = values(zip, relationships, "Relationship", "Target").get(index);
            String sheet = target.startsWith("/") ? target.substring(1) : "xl/" + target;
            return values(zip, sheet, "mergeCell", "ref").stream()
                    .map(CellRangeAddress::valueOf)
                    .toList();
        }
    }

    /** The {@code attribute} of each {@code element} in one file of {@code zip}. */
    private static List<String> values(ZipFile zip, String path, String element, String attribute) throws IOException {
        List<String> values = new ArrayList<>();
        if (zip.getEntry(path) == null) {
            return values;
        }
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        try (InputStream stream = zip.getInputStream(zip.getEntry(path))) {
            XMLStreamReader xml = factory.createXMLStreamReader(ByteStreams.limit(stream, MAX_XML_BYTES));
            while (xml.hasNext()) {
                if (xml.next() == XMLStreamReader.START_ELEMENT
                        && xml.getLocalName().equals(element)) {
                    values.add(xml.getAttributeValue(null, attribute));
                }
            }
            return values;
        } catch (XMLStreamException e) {
            throw new IOException(e);
        }
    }
}
