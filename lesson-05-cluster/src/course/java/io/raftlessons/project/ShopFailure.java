package io.raftlessons.project;

import java.util.List;

/**
 * The result of a check that a shop has failed.
 *
 * @param story the events that lead to the finding, one in a line
 * @param finding what is wrong at the end of the story. It never names a cure
 */
public record ShopFailure(Requirement requirement, List<String> story, String finding) {}
