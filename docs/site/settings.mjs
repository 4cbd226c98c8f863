// SPDX-License-Identifier: Apache-2.0
// The folders of the build, and the environment variables that it reads.
import path from "node:path";
import { fileURLToPath } from "node:url";

export const SITE = path.dirname(fileURLToPath(import.meta.url));
export const HOME = path.resolve(SITE, "../..");

/** The Markdown files as VitePress needs them. Its folder `public` is copied to the site unchanged. */
export const PAGES = path.join(SITE, "target/pages");

/** The pages that `./lab` has written. */
export const EXAMPLES = path.join(SITE, "target/examples");

/** The reference after each step, as `./lab` has written it. */
export const STAGES = path.join(SITE, "target/stages");

export const OUTPUT = path.join(SITE, "target/site");

/** The path under which the site is published, with a slash at both ends. */
export const BASE = `/${process.env.SITE_BASE ?? ""}/`.replace(/\/+/g, "/");

/**
 * The address to which the path of a source file is appended. Without it, the site contains the linked files and the
 * reference.
 */
export const SOURCE_URL = process.env.SITE_SOURCE_URL ? process.env.SITE_SOURCE_URL.replace(/\/*$/, "/") : undefined;
