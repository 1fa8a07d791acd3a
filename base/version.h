/* base/version.h - the version that `--version` prints, and that recordings and results name. */
#ifndef BASE_VERSION_H
#define BASE_VERSION_H

#define RINGSIDE_VERSION "5.0" /* the newest version in CHANGELOG.md */

#endif
