/* ctl/options/export.h - writes a recording to the files that the user asked for.
 * Owns   the choice of which files to write, and of the part of a long recording that they show.
 * Leaves parsing to ctl/options/shared_options.h, and the formats to viz/export/. */
#ifndef CTL_OPTIONS_EXPORT_H
#define CTL_OPTIONS_EXPORT_H

#include "viz/export/chart.h"

struct export_options {
    /* path of the space-time diagram, and its format (NULL: chosen by the path's suffix) */
    const char *lanes, *format;
    const char *html;   /* path of the web page */
    const char *cast;   /* path of the asciicast for terminal players */
    const char *phases; /* path of the table of phases */
    /* the cluster time range to export; open-ended if to_ns is 0 */
    uint64_t from_ns, to_ns;
};

/* Return the name of an export option that the user has given, such as "--html", or NULL if there
 * is none. */
const char *export_option_name(const struct export_options *options);
/* Open the space-time diagram if its format can be written event by event. Otherwise, set *chart to
 * NULL. */
err_t export_open_chart(const struct export_options *options, const struct recording_header *header,
                        struct chart **chart);
/* Write the requested files. The web page and the asciicast show all recordings in order, and the
 * other files only the first one. Report omitted events on stderr. Return ERR_INPUT or ERR_SYSTEM
 * if a file cannot be written. */
err_t export_write(const struct export_options *options, struct recording *const *recordings,
                   size_t count);

#endif
