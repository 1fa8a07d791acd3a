package sched

// This file gives the lines of package log the virtual time. That package is not rewritten, so it reads the real clock.

import (
	"io"
	"log"
	"os"
	"regexp"
	"time"
)

func init() { log.SetOutput(LogWriter(os.Stderr)) }

// LogWriter replaces the writer of a standard logger, which holds a real lock while it writes.
func LogWriter(w io.Writer) io.Writer {
	if w == io.Discard {
		return w
	}
	return &logWriter{writer: w}
}

type logWriter struct{ writer io.Writer }

func (w *logWriter) Write(data []byte) (count int, err error) {
	defer func(disk func(bool, func())) { Disk = disk }(Disk)
	Disk = nil
	Atomically(func() { count, err = w.writer.Write(withVirtualTime(data)) })
	return count, err
}

const logTimeLayout = "2006/01/02 15:04:05.000000"

// The flags of a logger select which parts of logTimeLayout it writes.
var logTime = regexp.MustCompile(`(\d{4}/\d\d/\d\d )?(\d\d:\d\d:\d\d)(\.\d{6})? `)

// withVirtualTime replaces the first time in a line, if it is the real time. The length stays the same.
func withVirtualTime(line []byte) []byte {
	const secondsMax = 10 // since the logger has read the clock
	match := logTime.FindSubmatchIndex(line)
	if match == nil {
		return line
	}

	start, end, clock := match[0], match[1]-len(" "), match[4]
	for age := time.Duration(0); age < secondsMax*time.Second; age += time.Second {
		for _, zone := range []*time.Location{time.Local, time.UTC} {
			if time.Now().Add(-age).In(zone).Format("15:04:05") == string(line[clock:match[5]]) {
				line = append([]byte{}, line...)
				copy(line[start:end], epoch.Add(now).In(zone).Format(logTimeLayout)[len("2006/01/02 ")-(clock-start):])
				return line
			}
		}
	}
	return line
}
