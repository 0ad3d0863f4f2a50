# powershell completion for {program}                          -*- shell-script -*-
#
# The program itself finds the candidates. It receives the words typed so far and prints one candidate per line (with an
# optional description after a tab), and then ":" with flags for the shell: 1 error, 2 add no space, 4 offer no files.

Register-ArgumentCompleter -Native -CommandName '{program}' -ScriptBlock {
    param($WordToComplete, $CommandAst, $CursorPosition)

    $Words = @($CommandAst.CommandElements | Where-Object { $_.Extent.EndOffset -lt $CursorPosition } |
        ForEach-Object { $_.Extent.Text })
    if ($Words.Count -eq 0) { $Words = @($CommandAst.CommandElements[0].Extent.Text) }
    $Before = @($Words | Select-Object -Skip 1)
    # Old versions do not pass an empty word to a native program.
    $Last = if ($WordToComplete -eq '' -and $PSVersionTable.PsVersion -lt [version]'7.3') { '""' } else { $WordToComplete }
    $Answer = @(& $Words[0] {request} @Before $Last 2> $null)
    if ($Answer.Count -eq 0 -or $Answer[-1] -notmatch '^:(\d+)$') { return }
    $Directive = [int]$Matches[1]
    if ($Directive -band 1) { return }
    $Candidates = @($Answer | Select-Object -SkipLast 1)
    $Space = if ($Directive -band 2) { '' } else { ' ' }
    foreach ($Line in $Candidates) {
        $Name, $Description = $Line.Split("`t", 2)
        if (-not $Description) { $Description = $Name }
        [System.Management.Automation.CompletionResult]::new("$Name$Space", $Name, 'ParameterValue', $Description)
    }
    # Without a result, the shell offers files. An empty text prevents that.
    if ($Candidates.Count -eq 0 -and ($Directive -band 4)) { '' }
}
