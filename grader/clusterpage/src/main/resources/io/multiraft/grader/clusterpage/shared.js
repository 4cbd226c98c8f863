// SPDX-License-Identifier: Apache-2.0
// What this page shares with the failure page. The paths lead to these files in the source tree, where the type checker
// looks for them. A browser ignores each `..` above the root, and `Assets` serves them at the path that remains.

export { html, svg } from '../../../../../../../../page/src/main/resources/io/multiraft/grader/timeline/elements.js';
export {
  lastEntries,
  logCell,
  progressOf,
} from '../../../../../../../../page/src/main/resources/io/multiraft/grader/timeline/log-cell.js';
export {
  roleName,
  say,
} from '../../../../../../../../page/src/main/resources/io/multiraft/grader/timeline/messages.js';
export { variableSection } from '../../../../../../../../page/src/main/resources/io/multiraft/grader/timeline/variables.js';
export {
  dataView,
  legend,
  statusName,
} from '../../../../../../../../page/src/main/resources/io/multiraft/grader/timeline/notation.js';
export { widthOf } from '../../../../../../../../page/src/main/resources/io/multiraft/grader/timeline/labels.js';
export { Lanes } from '../../../../../../../../page/src/main/resources/io/multiraft/grader/timeline/lanes.js';
export { Rows } from '../../../../../../../../page/src/main/resources/io/multiraft/grader/timeline/rows.js';
export { Run } from '../../../../../../../../page/src/main/resources/io/multiraft/grader/timeline/run.js';
export {
  markOrigin,
  showCode,
} from '../../../../../../../../page/src/main/resources/io/multiraft/grader/timeline/code-panel.js';
export {
  findOrigin,
  onFieldClick,
} from '../../../../../../../../page/src/main/resources/io/multiraft/grader/timeline/origins.js';

/** @typedef {import('../../../../../../../../page/src/main/resources/io/multiraft/grader/timeline/notation.js').Data} Data */
/** @typedef {import('../../../../../../../../page/src/main/resources/io/multiraft/grader/timeline/code-panel.js').CodeEvent} CodeEvent */
/** @typedef {import('../../../../../../../../page/src/main/resources/io/multiraft/grader/timeline/code-panel.js').Listing} Listing */
/** @typedef {import('../../../../../../../../page/src/main/resources/io/multiraft/grader/timeline/origins.js').FieldQuestion} FieldQuestion */
