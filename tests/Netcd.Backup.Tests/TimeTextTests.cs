using System.Globalization;

namespace Netcd.Backup.Tests;

public sealed class TimeTextTests
{
    [Theory]
    [InlineData("2026-12-26 14:05",                        "2026-12-26T13:05:00Z")]
    [InlineData("2026-07-01 14:05",                        "2026-07-01T12:05:00Z")]
    [InlineData("  \"2026/12/26\u00a0 4:05:06\" ",         "2026-12-26T03:05:06Z")]
    [InlineData("2026-12-26",                              "2026-12-25T23:00:00Z")]
    [InlineData("2026-12-26T14:05:30Z",                    "2026-12-26T14:05:30Z")]
    [InlineData("2026-12-26t14:05:30,123456789z",          "2026-12-26T14:05:30.1234567Z")]
    [InlineData("2026-12-26T14:05:30-05:30",               "2026-12-26T19:35:30Z")]
    [InlineData("2026-12-26 14:05:30.5 +0200 EET",         "2026-12-26T12:05:30.5Z")]
    [InlineData("2026-12-26 14:05 UTC+2",                  "2026-12-26T12:05:00Z")]
    [InlineData("2026-12-26 14:05:00.250 UTC",             "2026-12-26T14:05:00.25Z")]
    [InlineData("2026-12-26 2:05 pm PST",                  "2026-12-26T22:05:00Z")]
    [InlineData("2026-12-26 12:05am America/New_York",     "2026-12-26T05:05:00Z")]
    [InlineData("2026-12-26 14:05 America/New_York",       "2026-12-26T19:05:00Z")]
    [InlineData("00:10",                                   "2026-12-26T23:10:00Z")]
    [InlineData("23:10 UTC",                               "2026-12-26T23:10:00Z")]
    [InlineData("Yesterday 18:00",                         "2026-12-26T17:00:00Z")]
    [InlineData("Sat Dec 26 14:05:30 UTC 2026",            "2026-12-26T14:05:30Z")]
    [InlineData("Sat Dec  5 02:05:30 PM CET 2026",         "2026-12-05T13:05:30Z")]
    [InlineData("Sat 26 Dec 2026 02:05:30 PM UTC",         "2026-12-26T14:05:30Z")]
    [InlineData("Sat, 26 Dec 2026 14:05:30 +0200",         "2026-12-26T12:05:30Z")]
    [InlineData("December 26, 2026 2pm",                   "2026-12-26T13:00:00Z")]
    [InlineData("yesterday 2 PM",                          "2026-12-26T13:00:00Z")]
    [InlineData("20261226T140500.130Z",                    "2026-12-26T14:05:00.13Z")]
    [InlineData("an hour ago",                             "2026-12-26T22:30:00Z")]
    [InlineData("now",                                     "2026-12-26T23:30:00Z")]
    [InlineData("10m ago",                                 "2026-12-26T23:20:00Z")]
    [InlineData("1h30m ago",                               "2026-12-26T22:00:00Z")]
    [InlineData("2 days, 1.5 Hours ago",                   "2026-12-24T22:00:00Z")]
    [InlineData("-90s",                                    "2026-12-26T23:28:30Z")]
    [InlineData("-1h30m",                                  "2026-12-26T22:00:00Z")]
    [InlineData("@1798293900.5",                           "2026-12-26T14:05:00.5Z")]
    public void Times_are_read_as_people_type_them(string text, string expected) => Assert.Equal(
        DateTimeOffset.Parse(expected, CultureInfo.InvariantCulture), TimeText.Parse(text, new BerlinClock()));

    [Theory]
    [InlineData("Asia/Manila",     "Sat Dec 26 14:05:30 PST 2026", "2026-12-26T06:05:30Z")]
    [InlineData("America/Chicago", "Wed Jul  1 14:05:30 CDT 2026", "2026-07-01T19:05:30Z")]
    [InlineData("Asia/Kolkata",    "2026-12-26 14:05 IST",         "2026-12-26T08:35:00Z")]
    [InlineData("Europe/Berlin",   "2026-10-25 02:30 CET",         "2026-10-25T01:30:00Z")]
    public void The_abbreviations_of_the_local_zone_come_first(string zone, string text, string expected) => Assert.Equal(
        DateTimeOffset.Parse(expected, CultureInfo.InvariantCulture), TimeText.Parse(text, new ZoneClock(zone)));

    [Theory]
    [InlineData("",                       "write it like")]
    [InlineData("10m",                    "write it like")]
    [InlineData("yesterday",              "write it like")]
    [InlineData("12/11/2026 14:05",       "write it like")]
    [InlineData("2026-12-26 14",          "zone is not known")]
    [InlineData("2026-12-26 14:05 CST",   "zone is not known")]
    [InlineData("14:05 ../../etc/passwd", "zone is not known")]
    [InlineData("1M ago",                 "minutes or months")]
    [InlineData("3 months ago",           "the units are")]
    [InlineData("2026-02-30 14:05",       "no such date")]
    [InlineData("2026-12-26 24:00",       "no such date")]
    [InlineData("14:05 +99",              "no such date")]
    [InlineData("99999999999999w ago",    "no such date")]
    [InlineData("2026-10-25 02:30",       "clocks were changed")]
    [InlineData("2026-03-29 02:30",       "clocks were changed")]
    public void A_time_is_never_guessed(string text, string problem) => Assert.Contains(
        problem, Assert.Throws<FormatException>(() => TimeText.Parse(text, new BerlinClock())).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("0", 0)]
    [InlineData("300ms", 0.3)]
    [InlineData("1h30m", 5400)]
    [InlineData("7d", 604_800)]
    public void Durations_may_have_days(string text, double seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), TimeText.ParseDuration(text));

    [Theory]
    [InlineData("7")]
    [InlineData("-1h")]
    [InlineData("")]
    public void A_duration_needs_a_unit_and_no_sign(string text) =>
        Assert.Throws<FormatException>(() => TimeText.ParseDuration(text));

    private sealed class ZoneClock(string zone) : TimeProvider
    {
        public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.FindSystemTimeZoneById(zone);
    }

    private sealed class BerlinClock : TimeProvider
    {
        public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin");

        public override DateTimeOffset GetUtcNow() => new(2026, 12, 26, 23, 30, 0, TimeSpan.Zero);
    }
}
